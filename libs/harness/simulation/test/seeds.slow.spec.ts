import { PROFILES } from '../src/profiles';
import { runSim, SIM_TIMEOUT_MS } from './run-sim';

/** Enough to show that a profile works. `.ci/run full` runs thousands of fresh seeds. */
const SEEDS = 3;

it.each(PROFILES)(
  'violates no invariant in its first seeds: $name',
  async ({ name }) => {
    const { exitCode, lines } = await runSim('--profile', name, '--seeds', `${SEEDS}`);
    const last = lines.at(-1) ?? '';
    const [seeds = 0, acknowledged = 0] = [...last.matchAll(/\d+/g)].map(Number);
    expect({ exitCode, failures: lines.filter((line) => line.startsWith('FAILED')) }).toEqual({
      exitCode: 0,
      failures: [],
    });
    expect(last).toMatch(/ 0 violations$/);
    expect(seeds).toBe(SEEDS);
    expect(acknowledged).toBeGreaterThan(20 * seeds);
  },
  SIM_TIMEOUT_MS,
);
