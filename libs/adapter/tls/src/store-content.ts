import { loadForge } from './load-forge';

/** What is in a keystore or a truststore, as PEM. */
export interface StoreContent {
  readonly key: string | undefined;
  readonly certificates: readonly string[];
}

/** The advice in an error about a store that Java can read and Milena cannot. */
export const CONVERT_TO_PKCS12 =
  'convert the file with keytool -importkeystore -srckeystore FILE -destkeystore FILE.p12 -deststoretype pkcs12';

const JCEKS_MAGIC = 'cececece';

const pem = (label: string, base64: string): string =>
  `-----BEGIN ${label}-----\n${base64.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

/** Reads PEM whose lines may have been joined, as in a properties file. */
export function pemContent(text: string): StoreContent {
  const blocks = Array.from(text.matchAll(/-----BEGIN ([A-Z ]+)-----([^-]*)-----END/g), ([, label = '', body = '']) =>
    pem(label, body),
  );
  return {
    key: blocks.find((block) => block.includes('PRIVATE KEY-')),
    certificates: blocks.filter((block) => block.includes('CERTIFICATE-')),
  };
}

/** Node reads PKCS#12 too, but none without a key, and then trusts every authority in it. Throws when it cannot be read. */
export function pkcs12Content(bytes: Buffer, password = ''): StoreContent {
  if (bytes.toString('hex', 0, 4) === JCEKS_MAGIC) throw new Error(`JCEKS is not supported; ${CONVERT_TO_PKCS12}`);
  if (bytes.includes('-----BEGIN ')) throw new Error('it is PEM; set its type to that');
  const { asn1, pki, pkcs12 } = loadForge();
  const { safeContents } = pkcs12.pkcs12FromAsn1(asn1.fromDer(bytes.toString('latin1')), password);
  const blocks = safeContents
    .flatMap(({ safeBags }) => safeBags)
    .map((bag) => {
      if (bag.cert) return pki.certificateToPem(bag.cert);
      if (bag.key) return pki.privateKeyToPem(bag.key);
      // What is not RSA the library leaves as it is.
      const der = Buffer.from(asn1.toDer(bag.asn1).getBytes(), 'latin1');
      return pem(bag.type === pki.oids['certBag'] ? 'CERTIFICATE' : 'PRIVATE KEY', der.toString('base64'));
    });
  return pemContent(blocks.join(''));
}
