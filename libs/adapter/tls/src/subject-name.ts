/** One DER element (X.690). `encoded` includes the tag and the length; `content` does not. */
interface DerElement {
  readonly tag: number;
  readonly encoded: Buffer;
  readonly content: Buffer;
}

const VERSION_TAG = 0xa0;

/** The attribute types that RFC 2253 names. Every other type is written as its OID. */
const KEYWORDS = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
]);

/** Parses the consecutive DER elements in `bytes`. Throws RangeError if a length is not valid DER. */
function elementsOf(bytes: Buffer): DerElement[] {
  const elements: DerElement[] = [];
  for (let at = 0; at < bytes.length;) {
    const first = bytes.readUInt8(at + 1);
    const lengthBytes = first < 0x80 ? 0 : first - 0x80;
    const length = first < 0x80 ? first : bytes.readUIntBE(at + 2, lengthBytes);
    const start = at + 2 + lengthBytes;
    const end = start + length;
    const isMinimal = lengthBytes === 0 || (length >= 0x80 && bytes[at + 2] !== 0);
    if (!isMinimal || end > bytes.length) throw new RangeError('invalid DER length');
    elements.push({ tag: bytes.readUInt8(at), encoded: bytes.subarray(at, end), content: bytes.subarray(start, end) });
    at = end;
  }
  return elements;
}

function required(element: DerElement | undefined): DerElement {
  if (element === undefined) throw new RangeError('missing DER element');
  return element;
}

function oidText(content: Buffer): string {
  const arcs: bigint[] = [];
  let arc = 0n;
  for (const byte of content) {
    arc = (arc << 7n) | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    // The first number encodes the first two arcs.
    if (arcs.length === 0) arcs.push(...(arc < 80n ? [arc / 40n, arc % 40n] : [2n, arc - 80n]));
    else arcs.push(arc);
    arc = 0n;
  }
  return arcs.join('.');
}

/** The text of a value; undefined for the ASN.1 types that Java writes in hex, such as UniversalString. */
function stringOf({ tag, content }: DerElement): string | undefined {
  switch (tag) {
    case 0x0c: // UTF8String
      return content.toString('utf8');
    case 0x13: // PrintableString
    case 0x14: // T61String
    case 0x16: // IA5String
    case 0x1b: // GeneralString
      return content.toString('latin1');
    case 0x1e: // BMPString
      return Buffer.from(content).swap16().toString('utf16le');
    default:
      return undefined;
  }
}

/** Java escapes more than RFC 2253 requires: every `=` and `#`, and all leading and trailing spaces and carriage returns. */
function escaped(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|(?<![ \r])[ \r]+$/g, (spaces) => spaces.replace(/[ \r]/g, '\\$&'));
}

function attributeText({ content }: DerElement): string {
  const [type, value] = elementsOf(content);
  const oid = oidText(required(type).content);
  const keyword = KEYWORDS.get(oid);
  const text = keyword === undefined ? undefined : stringOf(required(value));
  return `${keyword ?? oid}=${text === undefined ? `#${required(value).encoded.toString('hex')}` : escaped(text)}`;
}

/**
 * The subject of an X.509 certificate as Java's `X500Principal.getName()` writes it (RFC 2253), which is Kafka's principal name.
 * `certificate` is the encoding of a certificate that OpenSSL has parsed. Undefined if that encoding is BER but not DER.
 */
export function subjectName(certificate: Buffer): string | undefined {
  try {
    const [tbsCertificate] = elementsOf(required(elementsOf(certificate)[0]).content);
    const fields = elementsOf(required(tbsCertificate).content);
    // RFC 5280, 4.1: the optional version, serial number, signature algorithm, issuer, validity, subject.
    const subject = required(fields[fields[0]?.tag === VERSION_TAG ? 5 : 4]);
    const rdns = elementsOf(subject.content).map((rdn) => elementsOf(rdn.content).map(attributeText).join('+'));
    return rdns.reverse().join(',');
  } catch (error) {
    // Compare by name, because in a sandbox the errors of Buffer come from another realm.
    if ((error as Error).name !== 'RangeError') throw error;
    return undefined;
  }
}
