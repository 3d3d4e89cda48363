import { timestampFromMs, timestampMs, type Timestamp } from '@bufbuild/protobuf/wkt';
import { UNKNOWN } from './numbers';

const pad = (value: number, digits = 2): string => `${value}`.padStart(digits, '0');

/** A time in the browser's time zone, e.g. `2026-12-28 14:03:59 UTC+01:00`; with `precision` of `ms`, to the millisecond. */
export function formatTime(time: Timestamp | undefined, precision: 's' | 'ms' = 's'): string {
  if (time === undefined) return UNKNOWN;
  const ms = timestampMs(time);
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) return `${time.seconds} s after 1970`;
  const fraction = precision === 'ms' ? `.${pad(date.getMilliseconds(), 3)}` : '';
  return `${formatLocalTime(ms).replace('T', ' ')}${fraction} ${formatZone(ms)}`;
}

/** A time as the value of a `datetime-local` input, e.g. `2026-12-28T14:03:59`. Show `formatZone` beside it. */
export function formatLocalTime(ms: number): string {
  const date = new Date(ms);
  const day = `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`;
  return `${day}T${[date.getHours(), date.getMinutes(), date.getSeconds()].map((part) => pad(part)).join(':')}`;
}

/** The browser's time zone at a time, or at present if `ms` is NaN, e.g. `UTC` or `UTC-08:00`. */
export function formatZone(ms: number): string {
  const west = Math.round(new Date(Number.isNaN(ms) ? Date.now() : ms).getTimezoneOffset());
  const minutes = Math.abs(west);
  return west === 0 ? 'UTC' : `UTC${west > 0 ? '-' : '+'}${pad(Math.floor(minutes / 60))}:${pad(minutes % 60)}`;
}

/** A duration in its largest fitting unit, rounded down, e.g. `250 ms`, `42 s`, `3 min`, `5 h` or `12 d`. */
export function formatDuration(ms: number): string {
  const units = [
    ['d', 86_400_000],
    ['h', 3_600_000],
    ['min', 60_000],
    ['s', 1_000],
  ] as const;
  const [unit, unitMs] = units.find(([, each]) => ms >= each * (each === 1_000 ? 1 : 2)) ?? ['ms', 1];
  return `${Math.floor(Math.max(0, ms) / unitMs)} ${unit}`;
}

/** How long ago a time was by the browser's clock, e.g. `3 min ago`. */
export function formatAge(time: Timestamp | undefined): string {
  if (time === undefined) return UNKNOWN;
  const ms = Date.now() - timestampMs(time);
  return ms < 1_000 ? 'just now' : `${formatDuration(ms)} ago`;
}

/** Parses an ISO 8601 time; without a zone, it is in the browser's. Throws if it is incomplete or before 1970. */
export function parseTime(text: string): Timestamp {
  const ms = Date.parse(text);
  if (!(ms >= 0)) throw new Error('Enter a date and a time, in 1970 or later.');
  return timestampFromMs(ms);
}
