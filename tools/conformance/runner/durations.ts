// tools/conformance/durations.json: the recorded times from which CI plans its runs. `--record` updates them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const file = join(import.meta.dirname, '..', 'durations.json');

/**
 * @typedef {object} Durations Seconds on two cores.
 * @property {Record<string, number>} cases The run time of each case, by name.
 * @property {Record<string, number>} prerequisites The time to install each prerequisite on a fresh machine.
 */

/** @returns {Durations} */
export const readDurations = () => JSON.parse(readFileSync(file, 'utf8'));

/** @param {Durations} durations */
export const writeDurations = (durations) => writeFileSync(file, `${JSON.stringify(durations, null, 2)}\n`);
