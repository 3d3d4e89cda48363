import { createPrivateKey } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { create, toJson } from '@bufbuild/protobuf';
import { MirrorSettingsSchema } from '@milena/proto/admin/mirror';
import { createCertificateAuthority } from '@milena/tls';
import type { LinkOptions } from './link-options';
import { linkSettings } from './link-settings';

const directory = mkdtempSync(join(tmpdir(), 'milena-link-'));
afterAll(() => rmSync(directory, { recursive: true }));

function file(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const current = create(MirrorSettingsSchema, {
  connection: { bootstrapServers: ['kafka:9093'], sasl: { mechanism: 'PLAIN', username: 'link' } },
  topics: { include: ['orders.*'], exclude: ['.*-dlq'] },
  groups: { include: ['.*'] },
});
const update = (options: LinkOptions) => toJson(MirrorSettingsSchema, linkSettings(options, current));

it("converts a Kafka client's properties, and decrypts the key of its keystore", async () => {
  const { key, certificate } = await createCertificateAuthority({ name: 'link', days: 1 });
  const exported = (more = {}) =>
    createPrivateKey(key)
      .export({ type: 'pkcs8', format: 'pem', ...more })
      .toString();
  const keystore = file('client.pem', exported({ cipher: 'aes-256-cbc', passphrase: 'store-secret' }) + certificate);
  const properties = [
    'bootstrap.servers=kafka-1:9093, kafka-2:9093',
    'security.protocol=SASL_SSL',
    'sasl.mechanism=SCRAM-SHA-512',
    'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="link" password="secret";',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${keystore}`,
    'ssl.key.password=store-secret',
    'ssl.endpoint.identification.algorithm=',
  ];
  expect(update({ sourceConfig: file('client.properties', properties.join('\n')) })).toEqual({
    connection: {
      bootstrapServers: ['kafka-1:9093', 'kafka-2:9093'],
      tls: {
        certificatePem: expect.stringContaining('BEGIN CERTIFICATE'),
        privateKeyPem: exported(),
        skipHostnameVerification: true,
      },
      sasl: { mechanism: 'SCRAM-SHA-512', username: 'link', password: 'secret' },
    },
  });
});

it('sends only what an update changes, and keeps the other half of a selector', () => {
  expect(update({ topics: ['payments'], groups: false, acls: false })).toEqual({
    topics: { include: ['payments'], exclude: ['.*-dlq'] },
    groups: {},
    mirrorAcls: false,
  });
});

it('does not drop the security of a link when only its address is given', () => {
  expect(() => update({ source: 'other:9093' })).toThrow('--source needs --source-config');
});
