import { timestampFromMs, timestampMs, type Timestamp } from '@bufbuild/protobuf/wkt';
import { UNKNOWN } from './numbers';

const pad = (value: number, digits = 2): string => `${value}`.padStart(digits, '0');

/** A time in the browser's time zone, e.g. `2026-12-28 14:03:59`, or with `precision` of `ms` `2026-12-28 14:03:59.120`. */
export function formatTime(time: Timestamp | undefined, precision: 's' | 'ms' = 's'): string {
  if (time === undefined) return UNKNOWN;
  const date = new Date(timestampMs(time));
  if (Number.isNaN(date.getTime())) return `${time.seconds} s after 1970`;
  const day = `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`;
  const clock = [date.getHours(), date.getMinutes(), date.getSeconds()].map((part) => pad(part)).join(':');
  return `${day} ${clock}${precision === 'ms' ? `.${pad(date.getMilliseconds(), 3)}` : ''}`;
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
