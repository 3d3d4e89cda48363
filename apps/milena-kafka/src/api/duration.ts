import type { Duration } from './options';

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 60e3, h: 3_600e3, d: 86_400e3 };
const DURATION_MS_MAX = 100 * 366 * 86_400e3;

/** How long is waited where nobody says. */
export const DEFAULT_TIMEOUT = '4s';

/** Throws a TypeError for what is no duration. */
export function milliseconds(duration: Duration): number {
  const [, amount, unit = 'ms'] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)?$/.exec(String(duration)) ?? [];
  const ms = Math.round(Number(amount) * (UNITS[unit] ?? NaN));
  if (ms <= DURATION_MS_MAX) return ms;
  throw new TypeError(`${String(duration)} is no duration: give milliseconds, or '500ms', '30s', '5m', '2h', '7d'`);
}
