import { once } from 'node:events';
import type { Socket } from 'node:net';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { CallCredentials, ChannelCredentials } from '@grpc/grpc-js';
import { endpointText, type Endpoint } from '@milena/model';
import { requireServerUri } from '@milena/tls';

export interface ClientTls {
  /** Returns the TLS options. Called for each connection, so that rotated certificates take effect. */
  readonly options: (host: string) => ConnectionOptions;
  /** Returns the URI that the server's certificate must contain for calls of the method with this path. */
  readonly serverUri: ((method: string, server: Endpoint) => string) | undefined;
  /** Called when a server's certificate is rejected. */
  readonly onFailed: (facts: { readonly remoteAddress: string; readonly reason: string }) => void;
}

/** The server of a connection, and the method that the connection is opened for. */
export interface CallTarget {
  readonly endpoint: Endpoint;
  readonly method: string;
}

/** Opens a TLS connection to a peer, and calls `onFailed` if its certificate is rejected. */
export function connectSecurely(
  { endpoint, method }: CallTarget,
  { options, serverUri, onFailed }: ClientTls,
  more: ConnectionOptions,
): TLSSocket {
  const all = { ...options(endpoint.host), ...more };
  const socket = connect(serverUri === undefined ? all : requireServerUri(all, serverUri(method, endpoint)));
  return socket.on('error', ({ message }) => {
    if (socket.authorizationError) onFailed({ remoteAddress: endpointText(endpoint), reason: message });
  });
}

async function secured(plain: Socket, target: CallTarget, tls: ClientTls): Promise<Socket> {
  const socket = connectSecurely(target, tls, { socket: plain, ALPNProtocols: ['h2'] });
  await once(socket, 'secureConnect');
  return socket;
}

/**
 * Creates the channel credentials for one peer; plaintext without `tls`. They prevent a closed client from connecting:
 * after a refused connection, grpc-js 1.14 retries once a second later, even if the client is closed, and never closes
 * that connection. A restarted peer would otherwise get one leaked connection for each call that it missed.
 * `onAccepted` is called when the peer has accepted a TCP connection, before the handshakes of TLS and HTTP/2.
 */
export function clientCredentials(
  target: CallTarget,
  tls: ClientTls | undefined,
  onAccepted: (plain: Socket) => void,
): ChannelCredentials {
  const _createSecureConnector: ChannelCredentials['_createSecureConnector'] = () => {
    let isClosed = false;
    // The socket that `destroy` must close. grpc-js also calls it when another address of the peer has responded first.
    let inHandshake: Socket | undefined;
    return {
      async connect(plain) {
        // grpc-js closes the socket after this error.
        if (isClosed) throw new Error('the client is closed');
        onAccepted(plain);
        inHandshake = plain;
        const socket = tls === undefined ? plain : await secured(plain, target, tls);
        inHandshake = undefined;
        return { socket, secure: tls !== undefined };
      },
      getCallCredentials: () => CallCredentials.createEmpty(),
      waitForReady: () => (isClosed ? Promise.reject(new Error('the client is closed')) : Promise.resolve()),
      destroy() {
        isClosed = true;
        inHandshake?.destroy();
      },
    };
  };
  return Object.assign(ChannelCredentials.createInsecure(), { _createSecureConnector });
}
