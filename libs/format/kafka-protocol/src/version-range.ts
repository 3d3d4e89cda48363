import { invariant } from '@milena/model';

/** An inclusive range of API versions. */
export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

export const NO_VERSIONS: VersionRange = { min: 0, max: -1 };

/** Parses Kafka's notation for ranges: `3+` (from 3 on), `0-12` (both included), `7` (only that one). */
export function versionRange(text: string): VersionRange {
  const match = /^(\d+)(?:(\+)|-(\d+))?$/.exec(text);
  invariant(match !== null, 'a version range must look like 3, 3+ or 0-12', { text });
  const min = Number(match[1]);
  if (match[2] === '+') return { min, max: Number.MAX_SAFE_INTEGER };
  return { min, max: match[3] === undefined ? min : Number(match[3]) };
}

/** Whether `version` is in `range`. */
export function includesVersion(range: VersionRange, version: number): boolean {
  return version >= range.min && version <= range.max;
}
