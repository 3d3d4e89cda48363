import { isoTime } from '@milena/model';
import { InvalidArgumentError } from 'commander';

/** Parses the value of an option with `isoTime`, and rejects an invalid one. */
export function pointInTime(text: string): number {
  const ms = isoTime(text);
  if (ms === undefined) throw new InvalidArgumentError('It must be a time such as 2026-01-31T12:00:00Z.');
  return ms;
}
