// Plants secrets everywhere and searches for leaks afterwards. `fixture` belongs to case
// `security/authentication`.
import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { runMilena } from '../cluster.ts';
import { capture, expect, run, until } from '../process.ts';
import type { Properties } from '../properties.ts';
import { javaTool } from './kafka-clients.ts';
import type { SecurityFixture } from './kafka-port.ts';
import { https } from './other-ports.ts';

/** Server config with secrets: PKCS#12 stores for the MTLS listener, an inline encrypted key for HTTP, and users. */
export async function secretKeys({
  directory,
  canary,
}: Pick<SecurityFixture, 'directory' | 'canary'>): Promise<Properties> {
  const own = canary();
  const trust = canary();
  const passphrase = canary();
  const pem = directory.file('node-1.pem');
  const keystore = directory.file('own.p12');
  const truststore = directory.file('trust.p12');
  await run('openssl', ['pkcs12', '-export', '-in', pem, '-out', keystore, '-passout', `pass:${own}`]);
  await run('keytool', [
    '-importcert',
    '-noprompt',
    '-file',
    directory.file('ca.crt'),
    '-keystore',
    truststore,
    '-storepass',
    trust,
  ]);
  const key = createPrivateKey(readFileSync(pem)).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase,
  });
  canary(key.toString().split('\n')[5]);
  const of = (listener: string, keys: Record<string, string>) =>
    Object.entries(keys).map(([name, text]) => [`listener.name.${listener}.${name}`, text.replaceAll('\n', ' ')]);
  return Object.fromEntries([
    ...of('mtls.ssl.keystore', { type: 'PKCS12', location: keystore, password: own }),
    ...of('mtls.ssl.truststore', { type: 'PKCS12', location: truststore, password: trust }),
    ...of('http.ssl.keystore', {
      location: '',
      key: key.toString(),
      'certificate.chain': capture(/(-----BEGIN CERT.*)/s, readFileSync(pem, 'utf8')),
    }),
    ...of('http.ssl', { 'key.password': passphrase }),
    ...of('clients.plain', {
      'sasl.jaas.config': `PlainLoginModule required password="${canary()}" user_bob="${canary()}";`,
    }),
    ...['ssl.keystore.password', 'ssl.truststore.password'].map((name) => [name, canary()]),
  ]);
}

/** Sends secrets in requests. Whether accepted or rejected, they must never be echoed. */
export async function secretsByRequests({ node, directory, ways, canary, seen }: SecurityFixture) {
  const admin = { ...ways['SCRAM-SHA-512'], user: 'admin', password: directory.admin['sasl.password'] };
  await javaTool(admin, 'kafka-configs', `--alter --user carol --add-config SCRAM-SHA-256=[password=${canary()}]`);
  for (const key of ['ssl.key.password', 'listener.name.clients.ssl.key.password', 'sasl.jaas.config', 'plugin.secret'])
    seen[key] = await node
      .admin(`config set broker 1 ${key}=${canary()}`)
      .catch(({ message }: Error) => message.replace(/.*/, ''));
  // The CLI rejects an unknown key, but Kafka's protocol stores it.
  await javaTool(admin, 'kafka-configs', `--alter --broker 1 --add-config plugin.secret=${canary()}`);
  seen.configuration = await javaTool(admin, 'kafka-configs', '--describe --broker 1 --all');
}

export async function nothingLeaked(fixture: SecurityFixture) {
  const { node, directory, issuer, canary, canaries, seen, audit } = fixture;
  const command = async (...args: string[]) => (await runMilena(args)).stdout;
  for (const secret of [directory.admin['sasl.password']!, ...issuer.issued.map((token) => token.slice(-40))])
    canary(secret);
  await until('traces of the gateway', 20_000, () => seen.traces.includes('CreateAcl'));
  const places = {
    ...seen,
    log: node.log,
    audit: audit(),
    metrics: await https(fixture, `${node.at.MONITOR}/metrics`),
    dump: await command('metadata', 'dump', directory.file('data'), '-o', 'json'),
    image: await command('metadata', 'at', new Date().toISOString(), directory.file('data'), '-o', 'json'),
  };
  for (const [place, text] of Object.entries(places))
    for (const secret of [...canaries, 'storedKey', 'stored_key']) {
      const at = text.indexOf(secret);
      expect(at < 0, `a secret is in ${place}: ${text.slice(Math.max(0, at - 200), at + 50)}`);
    }
  await command('audit', 'verify', directory.file('node-1.audit'));
  return `${canaries.length} secrets in none of ${Object.values(places).join('').length} characters`;
}
