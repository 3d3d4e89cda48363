import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { endpointText, type Endpoint } from '@milena/model';
import { CommandFailure } from '../command-failure';
import type { ClientSecurity } from '../kafka/client-security';

const PROBE_TIMEOUT_MS = 3_000;
const ENDPOINTS_MAX = 8;
/** The bytes that identify a response: a Kafka size and correlation id, or most of an HTTP/2 frame header. */
const RESPONSE_BYTES = 8;

/** A first request in plaintext, and whether the beginning of a response belongs to its protocol. */
interface PlaintextProbe {
  readonly request: Buffer;
  readonly isResponse: (bytes: Buffer) => boolean;
}

/** ApiVersions v0 with the correlation id 1, which a broker serves before authentication. */
const KAFKA: PlaintextProbe = {
  request: Buffer.from('0000000a' + '0012' + '0000' + '00000001' + 'ffff', 'hex'),
  isResponse: (bytes) => bytes.readInt32BE(4) === 1,
};
/** The connection preface with an empty SETTINGS frame. A server's first frame is SETTINGS too (RFC 9113, 3.4). */
const HTTP2: PlaintextProbe = {
  request: Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), Buffer.from('000000040000000000', 'hex')]),
  isResponse: (bytes) => bytes[0] === 0 && bytes[3] === 4,
};
const PROBES = { broker: KAFKA, controller: HTTP2, 'admin gateway': HTTP2 };

const USES_TLS =
  'uses TLS, but this command connected in plaintext; ' +
  'pass --profile, or --command-config with a file that sets security.protocol to SSL or SASL_SSL';
const USES_PLAINTEXT =
  'does not use TLS, but this command connected with TLS; ' +
  'check the port, or set security.protocol to PLAINTEXT or SASL_PLAINTEXT in the profile or --command-config';

/** `rejected`: the server accepted the connection, and then closed it or sent something else. */
type Outcome = 'responded' | 'rejected' | 'unreachable';

/**
 * Throws a CommandFailure with exit code 2 if no endpoint responds to the command's choice of TLS or plaintext, and one
 * rejects it but responds to the other choice. A closed connection alone proves nothing: a connection limit or a proxy
 * causes it too. The probes send no password, take at most 3 s each, and end when an endpoint responds as expected.
 */
export async function throwOnTlsMismatch(
  server: keyof typeof PROBES,
  endpoints: readonly Endpoint[],
  { tls }: ClientSecurity,
): Promise<void> {
  const finished = new AbortController();
  const { signal } = finished;
  const withTls = (endpoint: Endpoint) => probeTls(endpoint, tls, signal);
  const inPlaintext = (endpoint: Endpoint) => probePlaintext(endpoint, PROBES[server], signal);
  const [own, other] = tls === undefined ? [inPlaintext, withTls] : [withTls, inPlaintext];
  const mismatched = await Promise.all(
    endpoints.slice(0, ENDPOINTS_MAX).map(async (endpoint) => {
      const outcome = await own(endpoint);
      if (outcome === 'responded') finished.abort();
      return outcome === 'rejected' && !signal.aborted && (await other(endpoint)) === 'responded' ? [endpoint] : [];
    }),
  );
  const [first] = mismatched.flat();
  if (first === undefined || signal.aborted) return;
  throw new CommandFailure(2, `${server} ${endpointText(first)} ${tls === undefined ? USES_TLS : USES_PLAINTEXT}`);
}

function probeTls({ host, port }: Endpoint, tls: ClientSecurity['tls'], signal: AbortSignal): Promise<Outcome> {
  // Whether the certificate is trusted does not matter here, because nothing is sent on the connection.
  const socket = connectSecurely({ ...tls?.options(host), host, port, rejectUnauthorized: false });
  return outcomeOf(socket, signal, (responded) => {
    socket.on('secureConnect', responded);
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => /^ERR_SSL_.*_ALERT_/.test(code) && responded());
  });
}

function probePlaintext({ host, port }: Endpoint, probe: PlaintextProbe, signal: AbortSignal): Promise<Outcome> {
  const socket = connect({ host, port });
  socket.write(probe.request);
  return outcomeOf(socket, signal, (responded) => {
    let received = Buffer.alloc(0);
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < RESPONSE_BYTES) return;
      if (probe.isResponse(received)) responded();
      socket.destroy();
    });
  });
}

/** Resolves when the socket has closed. `watch` calls its argument if the server responds as expected. */
function outcomeOf(socket: Socket, signal: AbortSignal, watch: (responded: () => void) => void): Promise<Outcome> {
  let outcome: Outcome = 'unreachable';
  const close = () => void socket.destroy();
  const timer = setTimeout(() => {
    outcome = 'unreachable';
    close();
  }, PROBE_TIMEOUT_MS);
  signal.addEventListener('abort', close);
  socket.on('connect', () => (outcome = 'rejected')).on('error', close);
  watch(() => {
    outcome = 'responded';
    close();
  });
  return new Promise((resolve) =>
    socket.on('close', () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', close);
      resolve(outcome);
    }),
  );
}
