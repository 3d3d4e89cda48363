import { AUDITED_CHARACTERS_MAX, withoutSecrets } from './audit';

const times = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index));

it.each([
  ['one list', { partitions: times(60_000, () => 0) }],
  ['nested lists', { topics: times(300, (index) => ({ name: `${index}`, partitions: times(200, () => 0) })) }],
])('copies little more of a large request with %s than the audit log writes', (_, request) => {
  const text = JSON.stringify(withoutSecrets(request));
  expect(text.length).toBeGreaterThan(AUDITED_CHARACTERS_MAX);
  expect(text.length).toBeLessThan(2 * AUDITED_CHARACTERS_MAX);
  expect(text.slice(0, AUDITED_CHARACTERS_MAX)).toBe(JSON.stringify(request).slice(0, AUDITED_CHARACTERS_MAX));
});

it("omits a mirror link's password and PEM text, which would also push its other settings out of the record", () => {
  const tls = { caCertificatesPem: 'CA', certificatePem: 'CERTIFICATE', privateKeyPem: 'KEY' };
  const connection = { bootstrapServers: ['kafka:9093'], tls, sasl: { username: 'link', password: 'secret' } };
  expect(withoutSecrets({ connection })).toEqual({
    connection: { bootstrapServers: ['kafka:9093'], tls: {}, sasl: { username: 'link' } },
  });
});
