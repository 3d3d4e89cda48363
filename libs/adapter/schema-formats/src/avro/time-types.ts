// The logical types for dates and times, as ISO 8601 text.
import type { AvroType } from '@milena/schemas';

const NANOS_PER_MS = 1_000_000n;
const NANOS_PER_SECOND = 1_000_000_000n;
const NANOS_PER_DAY = 86_400n * NANOS_PER_SECOND;
const NANOS_PER_UNIT = { millis: NANOS_PER_MS, micros: 1_000n, nanos: 1n };
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(?:Z|([-+]\d\d)(?::?(\d\d))?)$/;

/** A logical type that counts units since the epoch. Its text is a UTC timestamp without `prefix` and `suffix`. */
export interface TimeType {
  readonly kind: 'int' | 'long';
  readonly unitNanos: bigint;
  readonly prefix: string;
  readonly suffix: string;
}

const TIME_TYPES = new Map<unknown, TimeType>([
  ['date', { kind: 'int', unitNanos: NANOS_PER_DAY, prefix: '', suffix: 'T00:00:00Z' }],
  ['time-millis', { kind: 'int', unitNanos: NANOS_PER_UNIT.millis, prefix: '1970-01-01T', suffix: 'Z' }],
  ['time-micros', { kind: 'long', unitNanos: NANOS_PER_UNIT.micros, prefix: '1970-01-01T', suffix: 'Z' }],
  ...Object.entries(NANOS_PER_UNIT).flatMap(([unit, unitNanos]): [string, TimeType][] => [
    [`timestamp-${unit}`, { kind: 'long', unitNanos, prefix: '', suffix: '' }],
    [`local-timestamp-${unit}`, { kind: 'long', unitNanos, prefix: '', suffix: 'Z' }],
  ]),
]);

export function timeTypeOf(type: AvroType): TimeType | undefined {
  const time = 'properties' in type ? TIME_TYPES.get(type.properties.get('logicalType')) : undefined;
  return time?.kind === type.kind ? time : undefined;
}

/** Returns undefined for a time of day outside the day, and for a year outside 0 to 9999. */
export function formatTime({ unitNanos, prefix, suffix }: TimeType, value: bigint): string | undefined {
  const nanos = value * unitNanos;
  const fraction = ((nanos % NANOS_PER_SECOND) + NANOS_PER_SECOND) % NANOS_PER_SECOND;
  const date = new Date(Number((nanos - fraction) / NANOS_PER_MS));
  if (!(date.getUTCFullYear() >= 0 && date.getUTCFullYear() <= 9999)) return undefined;
  const digits = String(fraction)
    .padStart(9, '0')
    .slice(0, Math.max(0, 10 - String(unitNanos).length));
  const text = `${date.toISOString().slice(0, 19)}${digits === '' ? '' : '.'}${digits}Z`;
  return text.startsWith(prefix) ? text.slice(prefix.length, text.length - suffix.length) : undefined;
}

/** Returns undefined if the text is invalid, or more precise than the type. */
export function parseTime({ unitNanos, prefix, suffix }: TimeType, text: string): bigint | undefined {
  const [, day, clock, fraction = '', zoneHours = '+00', zoneMinutes = '00'] =
    TIMESTAMP.exec(`${prefix}${text}${suffix}`) ?? [];
  const local = `${day}T${clock}`;
  const ms = Date.parse(`${local}${zoneHours}:${zoneMinutes}`);
  // Date.parse accepts 30 February and 24:00.
  if (Number.isNaN(ms) || !new Date(`${local}Z`).toISOString().startsWith(local)) return undefined;
  const nanos = BigInt(ms) * NANOS_PER_MS + BigInt(fraction.padEnd(9, '0'));
  return nanos % unitNanos === 0n ? nanos / unitNanos : undefined;
}
