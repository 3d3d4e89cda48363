import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@milena/platform';
import { createCertificateAuthority, issueCertificate } from './certificates';
import { KeyStores } from './key-stores';

describe('the expiry of the stores', () => {
  const dir = mkdtempSync(join(tmpdir(), 'milena-key-stores-'));
  afterAll(() => rmSync(dir, { recursive: true }));

  it('is that of the first certificate to expire, and follows a renewal without a new connection', async () => {
    const ca = await createCertificateAuthority({ name: 'ca', days: 100 });
    const path = join(dir, 'node.pem');
    const renew = async (days: number): Promise<void> => {
      const { key, certificate } = await issueCertificate(ca, { name: 'node', days });
      writeFileSync(path, key + certificate + ca.certificate);
    };
    const keys: Record<string, string> = {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': path,
      'ssl.truststore.certificates': `${ca.certificate}-----BEGIN CERTIFICATE-----AAAA-----END CERTIFICATE-----`,
    };
    await renew(10);
    let nowMs = 0;
    const stores = new KeyStores((key) => keys[key], silentLogger, { nowMs: () => (nowMs += 2_000), checkUris() {} });
    const daysLeft = () =>
      stores.expiries().map(({ store, expiresMs }) => [store, Math.round((expiresMs - Date.now()) / 86_400_000)]);
    expect(Object.fromEntries(daysLeft())).toEqual({ keystore: 10, truststore: 100 });
    await renew(365);
    expect(Object.fromEntries(daysLeft())).toEqual({ keystore: 100, truststore: 100 });
  }, 60_000);
});
