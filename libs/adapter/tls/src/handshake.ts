import type { Socket } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { endpointText } from '@milena/model';
import type { KeyStores } from './key-stores';
import { peerCertificate, type PeerCertificate } from './peer-certificate';

const WITHIN_MS = 10_000;

/** Who is at the other end, as far as the handshake tells. */
export interface TlsPeer {
  /** By the rules of the listener; undefined without a certificate. */
  readonly principal: string | undefined;
  readonly uris: PeerCertificate['uris'];
}

/** A connection behind its handshake. */
export interface Secured extends TlsPeer {
  readonly socket: Socket;
}

/** Secures a connection that was just accepted. Never rejects; undefined when it failed, and the socket is closed. */
export type Handshake = (socket: Socket) => Promise<Secured | undefined>;

/** How a listener shakes hands. */
export interface HandshakeOptions {
  readonly stores: KeyStores;
  /**
   * `required`, `requested` or `none`, as in `ssl.client.auth`: an untrusted certificate fails the handshake. `optional` is like
   * `requested`, but treats an untrusted certificate as no certificate.
   */
  readonly clientAuth: string;
  /** For ALPN. */
  readonly protocols?: readonly string[];
  /** Undefined refuses the certificate. */
  readonly principalOf: (subject: string) => string | undefined;
  readonly onRefused: (facts: { readonly remoteAddress: string; readonly reason: string }) => void;
  /** The wall clock, milliseconds since 1970; the system's when left out. */
  readonly wallMs?: () => number;
}

/** Node's server does not say which of the sockets it was given an event is about, but for this. */
const plainOf = (secure: TLSSocket): Socket => (secure as unknown as { readonly _parent: Socket })._parent;

const distrust = ({ authorizationError }: TLSSocket): string =>
  `its certificate is not trusted: ${String(authorizationError)}`;

function peerOf(socket: TLSSocket, { clientAuth, principalOf, wallMs = Date.now }: HandshakeOptions): TlsPeer | string {
  const shown = socket.getPeerX509Certificate();
  if (shown === undefined || (clientAuth === 'optional' && !socket.authorized))
    return clientAuth === 'required' ? 'it has no certificate' : { principal: undefined, uris: [] };
  if (!socket.authorized) return distrust(socket);
  // A session that is resumed brings along the verdict of its first handshake.
  if (shown.validToDate.getTime() < wallMs()) return 'its certificate is not trusted: CERT_HAS_EXPIRED';
  const { subject, uris } = peerCertificate(shown);
  if (subject === undefined) return 'the client certificate is not valid DER';
  const principal = principalOf(subject);
  return principal === undefined ? `no rule of ssl.principal.mapping.rules fits ${subject}` : { principal, uris };
}

/** Throws when the stores lack what the listener needs. */
export function createHandshake(options: HandshakeOptions): Handshake {
  const { stores, clientAuth, protocols, onRefused } = options;
  let loaded = stores.current();
  if (loaded.options.key === undefined) throw new Error('TLS needs ssl.keystore.location');
  if (clientAuth !== 'none' && loaded.options.ca === undefined)
    throw new Error('certificates of callers need ssl.truststore.location');
  const asks = { requestCert: clientAuth !== 'none', rejectUnauthorized: clientAuth === 'required' };
  const server = createServer({ ...loaded.options, ...asks, ...(protocols && { ALPNProtocols: [...protocols] }) });
  const waiting = new WeakMap<Socket, (secure: TLSSocket, outcome: TlsPeer | string | undefined) => void>();
  server.on('secureConnection', (secure) => waiting.get(plainOf(secure))?.(secure, peerOf(secure, options)));
  // Without a reason it has only hung up, as probes of ports do.
  server.on('tlsClientError', ({ reason }: Error & { reason?: string }, secure) =>
    waiting.get(plainOf(secure))?.(secure, secure.authorizationError ? distrust(secure) : reason),
  );
  return (plain) =>
    new Promise((resolve) => {
      if (loaded !== stores.current()) server.setSecureContext((loaded = stores.current()).options);
      const remoteAddress = endpointText({ host: plain.remoteAddress ?? '', port: plain.remotePort ?? 0 });
      // To stay half open is for clients that wait for their answers; before that an end is the end.
      const { allowHalfOpen } = plain;
      plain.allowHalfOpen = false;
      const fail = (socket: Socket, reason: string | undefined): void => {
        if (reason !== undefined) onRefused({ remoteAddress, reason });
        socket.destroy();
        resolve(undefined);
      };
      const late = setTimeout(() => fail(plain, `no handshake within ${WITHIN_MS} ms`), WITHIN_MS).unref();
      waiting.set(plain, (socket, outcome) => {
        waiting.delete(plain);
        clearTimeout(late);
        if (typeof outcome !== 'object') return fail(socket, outcome);
        socket.on('error', () => socket.destroy()).disableRenegotiation();
        socket.allowHalfOpen = allowHalfOpen;
        resolve({ socket, ...outcome });
      });
      server.emit(
        'connection',
        plain.on('error', () => undefined),
      );
    });
}
