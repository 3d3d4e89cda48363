/** What the console shows in place of a value that is unknown. */
export const UNKNOWN = '–';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
const grouped = new Intl.NumberFormat('en-US');
const threeDigits = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });

/** An exact count with thousands separators, e.g. `9,007,199,254,740,993`. */
export function formatCount(count: bigint | number | undefined): string {
  return count === undefined ? UNKNOWN : grouped.format(count);
}

/** A measured value, such as a rate, with three significant digits but never fewer than its whole part. */
export function formatMeasure(value: number | undefined): string {
  if (value === undefined) return UNKNOWN;
  return Math.abs(value) < 100 ? threeDigits.format(value) : grouped.format(Math.round(value));
}

/** A size in binary units, e.g. `1.5 MiB`. */
export function formatBytes(bytes: bigint | number | undefined): string {
  if (bytes === undefined) return UNKNOWN;
  const exponent = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, Math.abs(Number(bytes)))) / 10));
  return `${formatMeasure(Number(bytes) / 1024 ** exponent)} ${UNITS[exponent]}`;
}

/** Bytes per second in binary units, e.g. `1.5 MiB/s`. */
export function formatByteRate(bytesPerSecond: bigint | number | undefined): string {
  return bytesPerSecond === undefined ? UNKNOWN : `${formatBytes(bytesPerSecond)}/s`;
}

/** A count with its noun, e.g. `1 topic` or `1,200 topics`. */
export function plural(count: bigint | number, noun: string, pluralNoun = `${noun}s`): string {
  return `${formatCount(count)} ${Number(count) === 1 ? noun : pluralNoun}`;
}

/** Parses the text of an integer field as int64. Throws an error that names the field by `label`. */
export function parseInt64(label: string, text: string): bigint {
  const value = /^-?\d+$/.test(text.trim()) ? BigInt(text) : undefined;
  if (value === undefined) throw new Error(`${label} must be a whole number.`);
  if (BigInt.asIntN(64, value) !== value) throw new Error(`${label} is out of range.`);
  return value;
}

/** Parses the text of an integer field as int32. Throws an error that names the field by `label`. */
export function parseInt32(label: string, text: string): number {
  const value = parseInt64(label, text);
  if (BigInt.asIntN(32, value) !== value) throw new Error(`${label} is out of range.`);
  return Number(value);
}
