import type { Duration } from './options';

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 60e3, h: 3_600e3, d: 86_400e3 };
const DURATION_MS_MAX = 100 * 366 * 86_400e3;

/** Default timeout of the methods that wait for a condition. Many consumers first commit after 5 s. */
export const DEFAULT_TIMEOUT = '10s';

/** Converts a `Duration` to milliseconds. Throws a TypeError that contains `name` if it is invalid. */
export function milliseconds(duration: Duration, name = 'timeout'): number {
  const [, amount, unit = 'ms'] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)?$/.exec(String(duration)) ?? [];
  const ms = Math.round(Number(amount) * (UNITS[unit] ?? NaN));
  if (ms <= DURATION_MS_MAX) return ms;
  throw new TypeError(
    `invalid duration ${String(duration)} for ${name}: use milliseconds, or a string such as '500ms', '30s', '5m', '2h', '7d'`,
  );
}
