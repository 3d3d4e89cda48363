import { loadForge } from './load-forge';

/** The private key and certificates of a keystore or truststore, as PEM. */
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

/**
 * Parses a PKCS#12 store; throws if it cannot be read. Node's own parser is unsuitable: it cannot read a store without
 * a key, and it trusts every certificate authority (CA) in a keystore.
 */
export function pkcs12Content(bytes: Buffer, password = ''): StoreContent {
  if (bytes.toString('hex', 0, 4) === JCEKS_MAGIC) throw new Error(`JCEKS is not supported; ${CONVERT_TO_PKCS12}`);
  if (bytes.includes('-----BEGIN ')) throw new Error('the file is in PEM format; set the store type to PEM');
  const { asn1, pki, pkcs12 } = loadForge();
  const { safeContents } = pkcs12.pkcs12FromAsn1(asn1.fromDer(bytes.toString('latin1')), password);
  const blocks = safeContents
    .flatMap(({ safeBags }) => safeBags)
    .map((bag) => {
      if (bag.cert) return pki.certificateToPem(bag.cert);
      if (bag.key) return pki.privateKeyToPem(bag.key);
      // node-forge decodes only RSA keys and certificates, and leaves others as ASN.1.
      const der = Buffer.from(asn1.toDer(bag.asn1).getBytes(), 'latin1');
      return pem(bag.type === pki.oids['certBag'] ? 'CERTIFICATE' : 'PRIVATE KEY', der.toString('base64'));
    });
  return pemContent(blocks.join(''));
}
