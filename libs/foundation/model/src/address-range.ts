import { addressBytes } from './address-bytes';

interface Range {
  readonly bytes: readonly number[];
  readonly bits: number;
}

function parsedRange(text: string): Range | undefined {
  const [address = '', bits, ...rest] = text.split('/');
  const bytes = addressBytes(address);
  if (bytes === undefined || rest.length > 0 || (bits !== undefined && !/^\d{1,3}$/.test(bits))) return undefined;
  const length = bits === undefined ? bytes.length * 8 : Number(bits);
  return length <= bytes.length * 8 ? { bytes, bits: length } : undefined;
}

/** Whether a text is an IP address or a CIDR range such as `10.0.0.0/8`. */
export function isRange(text: string): boolean {
  return parsedRange(text) !== undefined;
}

/**
 * Whether an IP address is in a CIDR range of the same family. The zone of an IPv6 address, as in `fe80::1%eth0`, is
 * ignored.
 */
export function isInRange(address: string, range: string): boolean {
  const bytes = addressBytes(address.replace(/%.*/, ''));
  const wanted = parsedRange(range);
  if (bytes === undefined || wanted === undefined || bytes.length !== wanted.bytes.length) return false;
  return bytes.every((byte, index) => {
    const bits = Math.min(8, Math.max(0, wanted.bits - index * 8));
    return ((byte ^ (wanted.bytes[index] ?? 0)) & (0xff00 >> bits) & 0xff) === 0;
  });
}
