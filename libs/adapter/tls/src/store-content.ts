import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { decodeText } from '@milena/model/text';

/** The private key and certificates of a keystore or truststore, as PEM. */
export interface StoreContent {
  readonly key: string | undefined;
  readonly certificates: readonly string[];
}

/** The advice in an error about a store that Java can read and Milena cannot. */
export const CONVERT_TO_PKCS12 =
  'convert the file with keytool -importkeystore -srckeystore FILE -destkeystore FILE.p12 -deststoretype pkcs12';

export const pem = (label: string, base64: string): string =>
  `-----BEGIN ${label}-----\n${base64.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

/** Parses PEM text whose lines may have been joined, as in a properties file. */
export function pemContent(text: string): StoreContent {
  const blocks = Array.from(text.matchAll(/-----BEGIN ([A-Z ]+)-----([^-]*)-----END/g), ([, label = '', body = '']) =>
    pem(label, body),
  );
  return {
    key: blocks.find((block) => block.includes('PRIVATE KEY-')),
    certificates: blocks.filter((block) => block.includes('CERTIFICATE-')),
  };
}

/** Reads a PEM file. Throws if it cannot be read, or is no text. */
export function readPemFile(path: string): StoreContent {
  const bytes = readFileSync(path);
  try {
    return pemContent(decodeText(bytes, path));
  } catch (cause) {
    throw new Error(`${(cause as Error).message}, or convert it to PEM if it is DER, PKCS#12 or JKS`, { cause });
  }
}

/** Whether a store has a well-formed certificate. Node skips the others without an error. */
export function hasCertificate({ certificates }: StoreContent): boolean {
  return certificates.some((certificate) => {
    try {
      new X509Certificate(certificate);
      return true;
    } catch {
      return false;
    }
  });
}

/** Moves the certificate of a keystore's key to the front, where TLS expects it. Throws if there is no such pair. */
export function withOwnCertificateFirst({ key, certificates }: StoreContent, passphrase: string): StoreContent {
  if (key === undefined) throw new Error('the keystore contains no private key');
  let privateKey: KeyObject;
  try {
    privateKey = createPrivateKey({ key, passphrase });
  } catch (cause) {
    throw new Error(`failed to read the private key; check ssl.key.password: ${(cause as Error).message}`, { cause });
  }
  const own = certificates.find((certificate) => new X509Certificate(certificate).checkPrivateKey(privateKey));
  if (own === undefined) throw new Error('no certificate of the keystore belongs to its private key');
  return { key, certificates: [own, ...certificates.filter((certificate) => certificate !== own)] };
}
