import { X509Certificate } from 'node:crypto';
import { createRequire } from 'node:module';
import type * as Jks from 'jks-js';
import { CONVERT_TO_PKCS12, type StoreContent } from './store-content';

const JKS_MAGIC = 'feedfeed';

/** Loads the library on first use: it loads node-forge, which most processes never need. */
const loadJks = (): typeof Jks => createRequire(__filename)('jks-js') as typeof Jks;

/** Whether a file is a Java KeyStore (JKS). Java also detects JKS and PKCS#12 by content, whichever type is configured. */
export function isJks(bytes: Buffer): boolean {
  return bytes.toString('hex', 0, 4) === JKS_MAGIC;
}

const pemOf = ({ value }: Jks.Certificate): string => new X509Certificate(value).toString();

function entriesOf(bytes: Buffer, password: string) {
  try {
    return loadJks()
      .parseJks(bytes, password)
      .map((entry) => ({
        alias: entry.alias,
        encryptedKey: 'chain' in entry ? entry.protectedPrivateKey : undefined,
        certificates: ('chain' in entry ? entry.chain : [entry.cert]).map(pemOf),
      }));
  } catch (cause) {
    throw new Error(`the JKS password is wrong, or the file is corrupt (${(cause as Error).message})`);
  }
}

/**
 * The certificates that Java trusts in a JKS truststore: the trusted entries, and the first certificate of each key entry. As in
 * Java, the checksum of the file is verified only with a password. Throws if the file cannot be read.
 */
export function jksTruststore(bytes: Buffer, password = ''): StoreContent {
  const certificates = entriesOf(bytes, password).flatMap((entry) => entry.certificates.slice(0, 1));
  return { key: undefined, certificates };
}

/** The first key entry of a JKS keystore. The key password defaults to the store password. Throws if the file cannot be read. */
export function jksKeystore(
  bytes: Buffer,
  passwords: { readonly store: string | undefined; readonly key: string | undefined },
): StoreContent {
  if (passwords.store === undefined) throw new Error('ssl.keystore.password is not set');
  const entry = entriesOf(bytes, passwords.store).find(({ encryptedKey }) => encryptedKey !== undefined);
  if (entry?.encryptedKey === undefined) throw new Error('the keystore contains no private key');
  try {
    const key = loadJks().decrypt(entry.encryptedKey, passwords.key ?? passwords.store);
    return { key, certificates: entry.certificates };
  } catch (cause) {
    const advice =
      (cause as Error).message === 'Cannot recover key'
        ? 'check ssl.key.password, which defaults to ssl.keystore.password'
        : `only RSA and EC keys are read from JKS; ${CONVERT_TO_PKCS12}`;
    throw new Error(`failed to read the key '${entry.alias}': ${advice}`);
  }
}
