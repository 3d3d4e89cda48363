import { once } from 'node:events';
import type { Socket } from 'node:net';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { CallCredentials, ChannelCredentials } from '@grpc/grpc-js';
import { endpointText, type Endpoint } from '@milena/model';
import { requireServerUri } from '@milena/tls';

/** How a caller speaks TLS. */
export interface ClientTls {
  /** Asked for each connection, so that it has the certificates of that time. */
  readonly options: (host: string) => ConnectionOptions;
  /** The URI that the server's certificate must have before a method, given by its path, is called on it. */
  readonly serverUri?: (method: string) => string;
  /** A server's certificate was not accepted. */
  readonly onFailed?: (facts: { readonly remoteAddress: string; readonly reason: string }) => void;
}

/** The server of a connection, and the method that the connection is opened for. */
export interface CallTarget {
  readonly endpoint: Endpoint;
  readonly method: string;
}

/** Begins TLS with a peer, and tells when its certificate is not accepted. */
export function connectSecurely(
  { endpoint, method }: CallTarget,
  { options, serverUri, onFailed }: ClientTls,
  more: ConnectionOptions,
): TLSSocket {
  const all = { ...options(endpoint.host), ...more };
  const socket = connect(serverUri === undefined ? all : requireServerUri(all, serverUri(method)));
  return socket.on('error', ({ message }) => {
    if (socket.authorizationError) onFailed?.({ remoteAddress: endpointText(endpoint), reason: message });
  });
}

async function secured(plain: Socket, target: CallTarget, tls: ClientTls): Promise<Socket> {
  const socket = connectSecurely(target, tls, { socket: plain, ALPNProtocols: ['h2'] });
  await once(socket, 'secureConnect');
  return socket;
}

/**
 * Credentials for one peer; plain text without `tls`. They make no connection for a client that was closed: grpc-js 1.14 tries
 * once more after a refusal, a second later, closed or not, and keeps that connection for ever, so that a peer that came back
 * would get one for each call that it missed.
 */
export function clientCredentials(target: CallTarget, tls: ClientTls | undefined): ChannelCredentials {
  const _createSecureConnector: ChannelCredentials['_createSecureConnector'] = () => {
    let isClosed = false;
    let shaking: Socket | undefined;
    return {
      async connect(plain) {
        shaking = plain;
        const socket = tls === undefined ? plain : await secured(plain, target, tls);
        shaking = undefined;
        return { socket, secure: tls !== undefined };
      },
      getCallCredentials: () => CallCredentials.createEmpty(),
      waitForReady: () => (isClosed ? Promise.reject(new Error('the client is closed')) : Promise.resolve()),
      destroy() {
        isClosed = true;
        shaking?.destroy();
      },
    };
  };
  return Object.assign(ChannelCredentials.createInsecure(), { _createSecureConnector });
}
