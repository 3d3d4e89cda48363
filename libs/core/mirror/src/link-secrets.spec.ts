import type { MirrorConnection } from '@milena/metadata';
import { linkSecrets, withLinkSecrets } from './link-secrets';

const PLAINTEXT: MirrorConnection = { bootstrapServers: [{ host: 'a', port: 1 }], tls: undefined, sasl: undefined };

function secured(password: string, privateKeyPem: string): MirrorConnection {
  return {
    ...PLAINTEXT,
    sasl: { mechanism: 'PLAIN', username: 'mirror', password },
    tls: { caCertificatesPem: 'ca', certificatePem: 'certificate', privateKeyPem, verifiesHostname: true },
  };
}

describe('withLinkSecrets', () => {
  const connection = secured('password', 'key');

  it('replaces the secrets in the order of linkSecrets, and nothing else', () => {
    const replaced = linkSecrets(connection).map((secret) => `new ${secret}`);
    expect(withLinkSecrets(connection, replaced)).toEqual(secured('new password', 'new key'));
  });

  it('removes the secrets for an empty list', () => {
    expect(withLinkSecrets(connection, [])).toEqual(secured('', ''));
  });

  it('enables neither TLS nor SASL for a connection without them', () => {
    expect(withLinkSecrets(PLAINTEXT, ['password', 'key'])).toEqual(PLAINTEXT);
  });
});
