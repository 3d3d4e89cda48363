import { X509Certificate } from 'node:crypto';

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
