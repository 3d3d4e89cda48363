// Written by `npm run generate` from libs/foundation/model/src/quantity.ts.

/** The unit in which a config, a quota or a request field holds a duration, a size or a rate. */
export type BaseUnit = 'ms' | 's' | 'min' | 'h' | 'B' | 'B/s';

const INT64_MAX = 2n ** 63n - 1n;
/** There is no `m`: someone who means months and gets minutes would delete records. */
const DURATIONS = { d: 86_400_000n, h: 3_600_000n, min: 60_000n, s: 1_000n, ms: 1n };
const SIZES = {
  TiB: 2n ** 40n,
  GiB: 2n ** 30n,
  MiB: 2n ** 20n,
  KiB: 2n ** 10n,
  TB: 10n ** 12n,
  GB: 10n ** 9n,
  MB: 10n ** 6n,
  kB: 1_000n,
  B: 1n,
};
const KEY_UNITS: readonly (readonly [RegExp, BaseUnit])[] = [
  [/\.ms$/, 'ms'],
  [/\.seconds$/, 's'],
  [/\.minutes$/, 'min'],
  [/\.hours$/, 'h'],
  [/\.bytes\.per\.second$|_byte_rate$|\.throttled\.rate$/, 'B/s'],
  [/\.bytes(\.|$)|\.(buffer\.size|receive\.size|maxbuffer)$/, 'B'],
];

/** The unit of a config key or a quota key, which its name implies; undefined if it is no duration, size or rate. */
export function unitOfKey(key: string): BaseUnit | undefined {
  return KEY_UNITS.find(([pattern]) => pattern.test(key))?.[1];
}

/**
 * Parses text such as `7d`, `1.5 GiB` or `10 MB/s` into a number of `base` units. An integer without a unit, such as
 * -1, is already in those units. Nothing is rounded: the result is undefined unless it is an integer that fits int64.
 */
export function parseQuantity(text: string, base: BaseUnit): bigint | undefined {
  const trimmed = text.trim();
  if (/^-?\d{1,19}$/.test(trimmed)) return asInt64(BigInt(trimmed));
  const [, integer, fraction = '', name, perSecond] =
    /^(\d{1,19})(?:\.(\d{1,19}))? ?([a-zA-Z]+)(\/s)?$/.exec(trimmed) ?? [];
  const [, factor] = Object.entries(isSize(base) ? SIZES : DURATIONS).find(([each]) => each === name) ?? [];
  if (factor === undefined || (perSecond !== undefined && base !== 'B/s')) return undefined;
  const dividend = BigInt(`${integer}${fraction}`) * factor;
  const divisor = 10n ** BigInt(fraction.length) * (isSize(base) ? 1n : DURATIONS[base]);
  return dividend % divisor === 0n ? asInt64(dividend / divisor) : undefined;
}

/**
 * Formats a number of `base` units in the largest unit that divides it, such as `7d` or `1 GiB`, so that
 * `parseQuantity` returns the same number. Zero, negative numbers and 2^63-1 have special meanings, and get no unit.
 */
export function quantityText(value: bigint, base: BaseUnit): string {
  if (value <= 0n || value === INT64_MAX) return `${value}`;
  const amount = isSize(base) ? value : value * DURATIONS[base];
  const units = Object.entries(isSize(base) ? SIZES : DURATIONS).filter(([, factor]) => amount % factor === 0n);
  const [name, factor] = units.reduce((best, each) => (each[1] > best[1] ? each : best));
  return isSize(base) ? `${amount / factor} ${name}${base === 'B/s' ? '/s' : ''}` : `${amount / factor}${name}`;
}

/** Describes the text that `parseQuantity` accepts, to follow "must be" in an error message. */
export function quantitySyntax(base: BaseUnit): string {
  if (!isSize(base)) return `a duration such as 7d, 12h, 30min, 45s or 500ms, and a multiple of 1${base}`;
  return `a whole number of bytes such as ${base === 'B' ? '1 GiB or 500 MB' : '10 MiB/s or 500 kB/s'}`;
}

/**
 * Converts the value of a config or a quota to the plain number that Kafka expects, if it is a number with a unit.
 * Returns any other text unchanged, for the server to validate. The error names the key and the accepted syntax.
 */
export function withoutUnit(key: string, text: string): { readonly value: string } | { readonly error: string } {
  const base = unitOfKey(key);
  if (base === undefined || !/^\d.*[a-z]$/i.test(text.trim())) return { value: text };
  const value = parseQuantity(text, base);
  return value === undefined ? { error: `${key} must be ${quantitySyntax(base)}` } : { value: `${value}` };
}

function isSize(base: BaseUnit): base is 'B' | 'B/s' {
  return base === 'B' || base === 'B/s';
}

function asInt64(value: bigint): bigint | undefined {
  return BigInt.asIntN(64, value) === value ? value : undefined;
}
