import { createPrivateKey } from 'node:crypto';
import { verifiesHostname } from './client-options';
import type { KeyStores } from './key-stores';

/** The TLS settings of a client as PEM text, for another process. A text is empty if its store is not configured. */
export interface PemSettings {
  readonly caCertificatesPem: string;
  readonly certificatePem: string;
  /** The private key in PKCS#8, not encrypted. */
  readonly privateKeyPem: string;
  readonly verifiesHostname: boolean;
}

/** Converts a client's keystore and truststore, in any supported format, to PEM text. */
export function exportPem(stores: KeyStores): PemSettings {
  const { ca, cert, key, passphrase } = stores.current().options;
  const privateKey = typeof key === 'string' ? createPrivateKey({ key, passphrase: passphrase ?? '' }) : undefined;
  return {
    caCertificatesPem: [ca].flat().join(''),
    certificatePem: [cert].flat().join(''),
    privateKeyPem: privateKey?.export({ type: 'pkcs8', format: 'pem' }).toString() ?? '',
    verifiesHostname: verifiesHostname(stores),
  };
}
