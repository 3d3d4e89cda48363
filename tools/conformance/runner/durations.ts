// tools/conformance/durations.json: the recorded times from which CI plans its runs. `--record` updates them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const file = join(import.meta.dirname, '..', 'durations.json');

/** Seconds on two cores. */
export interface Durations {
  /** The run time of each case, by name. */
  cases: Record<string, number>;
  /** The time to install each prerequisite on a fresh machine. */
  prerequisites: Record<string, number>;
}

export const readDurations = (): Durations => JSON.parse(readFileSync(file, 'utf8'));

export const writeDurations = (durations: Durations) => writeFileSync(file, `${JSON.stringify(durations, null, 2)}\n`);
