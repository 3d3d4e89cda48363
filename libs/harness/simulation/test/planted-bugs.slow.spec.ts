import { PLANTED_BUGS } from '../src/planted-bugs';
import { runSim, SIM_TIMEOUT_MS } from './run-sim';

it('gives each planted bug a unique name', () => {
  expect(new Set(PLANTED_BUGS.map(({ bug }) => bug)).size).toBe(PLANTED_BUGS.length);
});

it(
  'catches a planted bug and prints the seed; .ci/run full checks all bugs',
  async () => {
    const { exitCode, lines } = await runSim('--planted', '--seeds', '100', '--bug', 'vote not persisted');
    // A line about a stale known seed may come first.
    expect(lines.slice(-2)).toEqual([
      expect.stringMatching(/^planted bug vote not persisted \(quorum\): seed \d+: R\d/),
      expect.stringMatching(/^1 bugs planted, 0 escaped, median \d+ seeds$/),
    ]);
    expect(exitCode).toBe(0);
  },
  SIM_TIMEOUT_MS,
);
