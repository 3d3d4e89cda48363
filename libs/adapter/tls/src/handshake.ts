import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { endpointText } from '@milena/model';
import type { KeyStores } from './key-stores';
import { peerCertificate, type PeerCertificate } from './peer-certificate';

const HANDSHAKE_TIMEOUT_MS = 10_000;

/** The identity of a client, as established by the TLS handshake. */
export interface TlsPeer {
  /**
   * The principal according to the listener's `ssl.principal.mapping.rules`; undefined without a client certificate.
   */
  readonly principal: string | undefined;
  readonly uris: PeerCertificate['uris'];
}

/** A connection that has completed its TLS handshake. */
export interface TlsConnection extends TlsPeer {
  readonly socket: Socket;
}

/**
 * Performs the server's TLS handshake on a new connection. Never rejects: on failure it closes the socket and resolves
 * to undefined.
 */
export type Handshake = (socket: Socket) => Promise<TlsConnection | undefined>;

/** The TLS settings of a listener. */
export interface HandshakeOptions {
  readonly stores: KeyStores;
  /**
   * `required`, `requested` or `none`, as in `ssl.client.auth`: an untrusted certificate fails the handshake. `optional` is like
   * `requested`, but treats an untrusted certificate as no certificate.
   */
  readonly clientAuth: string;
  /** The protocols to offer in ALPN. */
  readonly protocols?: readonly string[];
  /** Maps the subject of a client certificate to a principal. Returning undefined rejects the certificate. */
  readonly principalOf: (subject: string) => string | undefined;
  readonly onRejected: (facts: { readonly remoteAddress: string; readonly reason: string }) => void;
  /** Returns the wall clock time in milliseconds since the Unix epoch. Default: the system clock. */
  readonly wallMs: () => number;
}

/**
 * Returns the TCP socket under a TLS socket. This private field is the only link from a Node TLS event to that socket.
 */
const plainOf = (secure: TLSSocket): Socket => (secure as unknown as { readonly _parent: Socket })._parent;

/**
 * Makes a server trust the certificates in its truststore that are no root CAs, as Java does. A server ignores the option
 * `allowPartialTrustChain`, and only this private field leads to its context. Node before 20.18 lacks the method.
 */
function allowPartialTrustChain(server: Server): void {
  type Context = Partial<Record<'setAllowPartialTrustChain', () => void>>;
  (server as unknown as { _sharedCreds: { context: Context } })._sharedCreds.context.setAllowPartialTrustChain?.();
}

const untrustedReason = ({ authorizationError }: TLSSocket): string =>
  `the client certificate is not trusted: ${String(authorizationError)}`;

function peerOf(socket: TLSSocket, { clientAuth, principalOf, wallMs }: HandshakeOptions): TlsPeer | string {
  const shown = socket.getPeerX509Certificate();
  if (shown === undefined || (clientAuth === 'optional' && !socket.authorized))
    return clientAuth === 'required' ? 'the client sent no certificate' : { principal: undefined, uris: [] };
  if (!socket.authorized) return untrustedReason(socket);
  // A resumed session reuses the verification result of its first handshake, so check the expiry again.
  // Node 20, on which milena-kafka runs, has no validToDate.
  if (Date.parse(shown.validTo) < wallMs()) return 'the client certificate is not trusted: CERT_HAS_EXPIRED';
  const { subject, uris } = peerCertificate(shown);
  if (subject === undefined) return 'the client certificate is not valid DER';
  const principal = principalOf(subject);
  return principal === undefined ? `no rule of ssl.principal.mapping.rules matches ${subject}` : { principal, uris };
}

/**
 * Creates the TLS handshake of a listener. Throws if the keystore, or a truststore for client certificates, is missing.
 */
export function createHandshake(options: HandshakeOptions): Handshake {
  const { stores, clientAuth, protocols, onRejected } = options;
  let loaded = stores.current();
  if (loaded.options.key === undefined) throw new Error('TLS needs ssl.keystore.location');
  if (clientAuth !== 'none' && loaded.options.ca === undefined)
    throw new Error('TLS client authentication needs ssl.truststore.location');
  const clientCertificate = { requestCert: clientAuth !== 'none', rejectUnauthorized: clientAuth === 'required' };
  const server = createServer({
    ...loaded.options,
    ...clientCertificate,
    ...(protocols && { ALPNProtocols: [...protocols] }),
  });
  if (clientCertificate.requestCert) allowPartialTrustChain(server);
  const waiting = new WeakMap<Socket, (secure: TLSSocket, outcome: TlsPeer | string | undefined) => void>();
  server.on('secureConnection', (secure) => waiting.get(plainOf(secure))?.(secure, peerOf(secure, options)));
  // An error without a reason means that the client just disconnected, as port probes do.
  server.on('tlsClientError', ({ reason }: Error & { reason?: string }, secure) =>
    waiting.get(plainOf(secure))?.(secure, secure.authorizationError ? untrustedReason(secure) : reason),
  );
  return (plain) =>
    new Promise((resolve) => {
      if (loaded !== stores.current()) {
        server.setSecureContext((loaded = stores.current()).options);
        if (clientCertificate.requestCert) allowPartialTrustChain(server);
      }
      const remoteAddress = endpointText({ host: plain.remoteAddress ?? '', port: plain.remotePort ?? 0 });
      // Half-open connections are for clients that wait for responses. During the handshake, a FIN closes the
      // connection.
      const { allowHalfOpen } = plain;
      plain.allowHalfOpen = false;
      const fail = (socket: Socket, reason: string | undefined): void => {
        if (reason !== undefined) onRejected({ remoteAddress, reason });
        socket.destroy();
        resolve(undefined);
      };
      const late = setTimeout(
        () => fail(plain, `the TLS handshake timed out after ${HANDSHAKE_TIMEOUT_MS} ms`),
        HANDSHAKE_TIMEOUT_MS,
      ).unref();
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
