// The entry point of tls.js, a bundle of its own that the server loads when a cluster first needs TLS.
import type { Logger } from '@milena/platform';
import { createCertificateAuthority, createHandshake, issueCertificate, KeyStores, type KeyPair } from '@milena/tls';

export { openHttpsStores } from '@milena/tls';

const DAYS = 365;

/** An RSA key takes about 0.1 s, so the clusters of one server share the CA and every certificate that they can. */
const authority = createCertificateAuthority({ name: 'milena-kafka CA', days: DAYS });
const issued = new Map<string, Promise<KeyPair>>();
const ISSUED_MAX = 1_000;

function certificateOf(name: string, hosts: readonly string[]): Promise<KeyPair> {
  const key = JSON.stringify([name, hosts]);
  const pair = issued.get(key) ?? authority.then((ca) => issueCertificate(ca, { name, hosts, days: DAYS }));
  if (issued.size < ISSUED_MAX) issued.set(key, pair);
  return pair;
}

/**
 * Issues the brokers' certificate for `hosts`, and a client certificate for each of `users`. With users, the handshake
 * requires a certificate, whose common name becomes the principal.
 */
export async function createTls(hosts: readonly string[], users: readonly string[], logger: Logger) {
  const [{ certificate: ca }, own, clients] = await Promise.all([
    authority,
    certificateOf('broker', hosts),
    Promise.all(users.map(async (user) => [user, await certificateOf(user, [])] as const)),
  ]);
  const keys: Readonly<Record<string, string>> = {
    'ssl.keystore.key': own.key,
    'ssl.keystore.certificate.chain': own.certificate,
    'ssl.truststore.certificates': ca,
  };
  const handshake = createHandshake({
    stores: new KeyStores((key) => keys[key], logger, { checkUris() {}, nowMs: () => performance.now() }),
    clientAuth: users.length > 0 ? 'required' : 'none',
    principalOf: (subject) => `User:${subject.replace(/^CN=/, '')}`,
    onRejected: (facts) => logger.warn('failed to complete the TLS handshake', facts),
    wallMs: Date.now,
  });
  return { ca, clients: new Map(clients), handshake };
}
