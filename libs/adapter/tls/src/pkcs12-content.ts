import { X509Certificate } from 'node:crypto';
import type Forge from 'node-forge';
import { loadForge } from './load-forge';
import { CONVERT_TO_PKCS12, pem, type StoreContent } from './store-content';

const JCEKS_MAGIC = 'cececece';
/** The attribute with which Java marks a trusted certificate. */
const TRUSTED_KEY_USAGE = '2.16.840.1.113894.746875.1.1';

/** A key or a certificate of a PKCS#12 file, with its attributes. */
interface Bag {
  readonly pem: string;
  readonly isKey: boolean;
  readonly isTrusted: boolean;
  readonly keyId: string | undefined;
  readonly alias: string | undefined;
}

/** Node's own parser is unsuitable: it cannot read a store without a key, and it trusts every CA in a keystore. */
function bagsOf(bytes: Buffer, password: string): readonly Bag[] {
  if (bytes.toString('hex', 0, 4) === JCEKS_MAGIC) throw new Error(`JCEKS is not supported; ${CONVERT_TO_PKCS12}`);
  if (bytes.includes('-----BEGIN ')) throw new Error('the file is in PEM format; set the store type to PEM');
  const { asn1, pki, pkcs12 } = loadForge();
  // node-forge drops an attribute that has no name in this table.
  pki.oids[TRUSTED_KEY_USAGE] = 'trustedKeyUsage';
  const pemOf = (bag: Forge.pkcs12.Bag, label: string): string => {
    if (bag.cert) return pki.certificateToPem(bag.cert);
    if (bag.key) return pki.privateKeyToPem(bag.key);
    // node-forge decodes only RSA keys and certificates, and leaves others as ASN.1.
    return pem(label, Buffer.from(asn1.toDer(bag.asn1).getBytes(), 'latin1').toString('base64'));
  };
  const { safeContents } = pkcs12.pkcs12FromAsn1(asn1.fromDer(bytes.toString('latin1')), password);
  return safeContents
    .flatMap(({ safeBags }) => safeBags)
    .map((bag) => {
      const attributes = bag.attributes as Partial<Record<string, readonly string[]>>;
      const isKey = bag.type !== pki.oids['certBag'];
      return {
        pem: pemOf(bag, isKey ? 'PRIVATE KEY' : 'CERTIFICATE').replaceAll('\r', ''),
        isKey,
        isTrusted: !isKey && attributes['trustedKeyUsage'] !== undefined,
        keyId: attributes['localKeyId']?.[0],
        alias: attributes['friendlyName']?.[0]?.toLowerCase(),
      };
    });
}

/** Finds the certificate of a key as Java's PKCS12KeyStore does: by key id, then by alias. Without an id, it is the first. */
function certificateOf(key: Bag, bags: readonly Bag[]): Bag | undefined {
  const candidates = bags.filter(({ isKey, isTrusted }) => !isKey && !isTrusted);
  const hasAlias = ({ alias }: Bag): boolean => alias !== undefined && alias === key.alias;
  if (key.keyId === undefined) return candidates.find(hasAlias) ?? candidates[0];
  const withId = candidates.filter(({ keyId }) => keyId === key.keyId);
  return withId.find(hasAlias) ?? withId[0] ?? candidates.find(hasAlias);
}

/**
 * The certificates that Java trusts in a PKCS#12 truststore: those with the trusted attribute, and the certificate of each key,
 * but not its issuers. Throws if the file cannot be read or trusts nothing.
 */
export function pkcs12Truststore(bytes: Buffer, password = ''): StoreContent {
  const bags = bagsOf(bytes, password);
  const trusted = bags.flatMap((bag) => (bag.isKey ? (certificateOf(bag, bags) ?? []) : bag.isTrusted ? bag : []));
  if (trusted.length === 0)
    throw new Error('the store contains no trusted certificate; add each CA with keytool -importcert, or use PEM');
  return { key: undefined, certificates: trusted.map((bag) => bag.pem) };
}

/** The first key of a PKCS#12 keystore, with its certificate and that certificate's issuers. Throws if the file cannot be read. */
export function pkcs12Keystore(bytes: Buffer, password = ''): StoreContent {
  const bags = bagsOf(bytes, password);
  const key = bags.find(({ isKey }) => isKey);
  if (key === undefined) throw new Error('the keystore contains no private key');
  const own = certificateOf(key, bags);
  const others = bags.filter((bag) => !bag.isKey && bag !== own).map((bag) => new X509Certificate(bag.pem));
  const chain: X509Certificate[] = [];
  let next = own && new X509Certificate(own.pem);
  while (next !== undefined) {
    const last = next;
    chain.push(last);
    const issuerIndex = last.subject === last.issuer ? -1 : others.findIndex((each) => last.checkIssued(each));
    next = issuerIndex < 0 ? undefined : others.splice(issuerIndex, 1)[0];
  }
  return { key: key.pem, certificates: chain.map(String) };
}
