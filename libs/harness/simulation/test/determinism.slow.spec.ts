import { PROFILES } from '../src/profiles';
import { runSeed } from '../src/run-seeds';
import { runSim, SIM_TIMEOUT_MS } from './run-sim';

it(
  'repeats a seed of each profile event by event: in the same process, as a script, and in a fresh process with logging',
  async () => {
    const { exitCode, lines } = await runSim('--determinism', '--from', '2', '--seeds', '1');
    expect(lines).toEqual([`${PROFILES.length} seeds run four times each: 0 runs differ`]);
    expect(exitCode).toBe(0);
  },
  SIM_TIMEOUT_MS,
);

it(
  'gives different seeds different hashes, without which equal hashes would prove nothing',
  async () => {
    expect((await runSeed('zookeeper-mode', 2)).hash).not.toBe((await runSeed('zookeeper-mode', 3)).hash);
  },
  SIM_TIMEOUT_MS,
);
