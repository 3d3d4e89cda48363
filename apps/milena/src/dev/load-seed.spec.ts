import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadSeed } from './load-seed';

describe('loadSeed', () => {
  const directory = mkdtempSync(join(tmpdir(), 'milena-seed-'));
  afterAll(() => rmSync(directory, { recursive: true }));

  function load(text: string) {
    writeFileSync(join(directory, 'seed.yaml'), text);
    return loadSeed(join(directory, 'seed.yaml'));
  }

  it.each([
    ['tls: true', 'tls'],
    ['users: [shop]', 'users'],
    ['acls: []', 'acls'],
    ['{ tls: { clientCertificates: true }, users: [shop], port: 0 }', 'tls, users'],
  ])('rejects %s, instead of running without security', (text, names) =>
    expect(load(text)).rejects.toThrow(`seed.yaml: only milena-kafka supports ${names};`),
  );

  it('accepts a file that disables TLS', async () => {
    expect((await load('{ tls: false, topics: [orders] }')).topics).toHaveLength(1);
  });
});
