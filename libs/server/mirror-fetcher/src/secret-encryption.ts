// Encrypts and decrypts the password and the private key of a link (decision 103).
import type { MirrorConnection } from '@milena/metadata';
import { ENCRYPTED_SECRET_PREFIX, linkSecrets, withLinkSecrets } from '@milena/mirror';
import { failure, success, type Result } from '@milena/model';
import type { Cipher } from '@milena/platform';

const KEY = 'mirror.link.encryption.key';

/** Encrypts the secrets of a connection. Fails with INVALID_CONFIG if it has any, and there is no cipher. */
export async function encryptSecrets(
  connection: MirrorConnection,
  cipher: Cipher | undefined,
): Promise<Result<MirrorConnection>> {
  const secrets = [...linkSecrets(connection)];
  for (const [index, secret] of secrets.entries()) {
    if (secret === '') continue;
    if (cipher === undefined) {
      const message = `A link with a password or a private key needs ${KEY}. Set it to the same secret on all brokers, and restart them.`;
      return failure('INVALID_CONFIG', message);
    }
    const sealed = await cipher.seal(Buffer.from(secret), contextOf(connection, index));
    secrets[index] = `${ENCRYPTED_SECRET_PREFIX}${sealed.toString('base64')}`;
  }
  return success(withLinkSecrets(connection, secrets));
}

/** Decrypts the secrets of a connection, or fails with INVALID_CONFIG. An older version has stored them unencrypted. */
export async function decryptSecrets(
  connection: MirrorConnection,
  { cipher, nodeId }: { readonly cipher: Cipher | undefined; readonly nodeId: number },
): Promise<Result<MirrorConnection>> {
  const secrets = [...linkSecrets(connection)];
  for (const [index, secret] of secrets.entries()) {
    if (!secret.startsWith(ENCRYPTED_SECRET_PREFIX)) continue;
    const sealed = Buffer.from(secret.slice(ENCRYPTED_SECRET_PREFIX.length), 'base64');
    const opened = await cipher?.open(sealed, contextOf(connection, index));
    if (opened === undefined) {
      const message = `Broker ${nodeId} cannot decrypt the link's secrets, because it has ${cipher === undefined ? 'no' : 'another'} ${KEY}. Give all brokers the same key. If the key has changed, run \`milena mirror update LINK --source-config FILE\`.`;
      return failure('INVALID_CONFIG', message);
    }
    secrets[index] = opened.toString();
  }
  return success(withLinkSecrets(connection, secrets));
}

/** Binds a secret to its connection, so that a reader of the metadata cannot have a broker send it to another server. */
function contextOf({ bootstrapServers, tls, sasl }: MirrorConnection, index: number): string {
  return JSON.stringify([
    index,
    bootstrapServers.map(({ host, port }) => [host, port]),
    tls && [tls.caCertificatesPem, tls.certificatePem, tls.verifiesHostname],
    sasl && [sasl.mechanism, sasl.username],
  ]);
}
