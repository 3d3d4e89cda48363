import { InvalidArgumentError } from 'commander';

const ISO_8601 = /^(\d{4}-\d\d-(\d\d))(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:Z|UTC|([+-]\d\d)(?::?(\d\d))?)?)?$/i;

/**
 * Parses an ISO 8601 date or time as milliseconds since the Unix epoch; undefined for other text, and before 1970. A time
 * without a zone is UTC, as in Kafka's tools.
 */
export function isoTime(text: string): number | undefined {
  const [, date, day, clock = '00:00', zoneHours = '+00', zoneMinutes = '00'] = ISO_8601.exec(text) ?? [];
  // Date.parse takes 31 February for a day in March.
  if (date === undefined || new Date(date).getUTCDate() !== Number(day)) return undefined;
  const ms = Date.parse(`${date}T${clock}${zoneHours}:${zoneMinutes}`);
  return ms >= 0 ? ms : undefined;
}

/** Parses the value of an option with `isoTime`, and rejects an invalid one. */
export function pointInTime(text: string): number {
  const ms = isoTime(text);
  if (ms === undefined) throw new InvalidArgumentError('It must be a time such as 2026-01-31T12:00:00Z.');
  return ms;
}
