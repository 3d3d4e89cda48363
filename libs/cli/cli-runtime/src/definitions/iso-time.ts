import { InvalidArgumentError } from 'commander';

/** Parses an ISO 8601 date or time as milliseconds since the Unix epoch; undefined for other text, and before 1970. */
export function isoTime(text: string): number | undefined {
  const date = /^\d{4}-\d\d-(\d\d)/.exec(text);
  // Date.parse takes 31 February for a day in March.
  const ms = date !== null && new Date(date[0]).getUTCDate() === Number(date[1]) ? Date.parse(text) : NaN;
  return ms >= 0 ? ms : undefined;
}

/** Parses the value of an option with `isoTime`, and rejects an invalid one. */
export function pointInTime(text: string): number {
  const ms = isoTime(text);
  if (ms === undefined) throw new InvalidArgumentError('It must be a time such as 2026-01-31T12:00:00Z.');
  return ms;
}
