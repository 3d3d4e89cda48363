// Part of `npm run check`: the conformance cases have valid declarations, each runs secured or has a reason not to, and
// the core tier fits its share of the gate.
import { distancesFromChange } from '../conformance/runner/distances-from-change.ts';
import { readDurations } from '../conformance/runner/durations.ts';
import { findCases } from '../conformance/runner/find-cases.ts';
import { findUnexplained, NOT_SECURED } from '../conformance/runner/not-secured.ts';
import { plannedSeconds } from '../conformance/runner/select-cases.ts';

const CORE_SECONDS_MAX = 12 * 60;

const cases = await findCases();
for (const problem of findUnexplained(cases, NOT_SECURED)) {
  console.error(`tools/conformance/runner/not-secured.ts: ${problem}`);
  process.exitCode = 1;
}

// Throws if the table of areas is out of date.
await distancesFromChange(cases, []);

const core = cases.filter(({ tier }) => tier === 'core');
const seconds = plannedSeconds(core, readDurations());
if (seconds > CORE_SECONDS_MAX) {
  console.error(`The core conformance tier takes ${seconds} s, but its budget is ${CORE_SECONDS_MAX} s.`);
  console.error('Record the durations of new cases (--record), or move a case to the tier `affected`.');
  process.exitCode = 1;
}
