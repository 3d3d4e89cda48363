import { randomRun } from './testing/random-runs/random-run';

const SEEDS = Number(process.env['RAFT_SEEDS'] ?? 40);

describe('random runs', () => {
  test('safety holds under loss, reordering, partitions and crashes, and the replicas converge soon after healing', () => {
    const runs = Array.from({ length: SEEDS }, (_, seed) => randomRun(seed));
    const sum = (of: (run: (typeof runs)[number]) => number) => runs.reduce((total, run) => total + of(run), 0);
    // A run in which nothing happens would prove nothing.
    expect(sum((run) => run.epochs)).toBeGreaterThan(SEEDS * 2);
    expect(sum((run) => run.committed)).toBeGreaterThan(SEEDS * 10);
    expect(sum((run) => run.voterSets)).toBeGreaterThan(SEEDS / 2);
    expect(runs.filter((run) => run.isUpgraded).length).toBeGreaterThan(SEEDS / 20);
    expect(sum((run) => run.installs)).toBeGreaterThan(SEEDS);
    expect(sum((run) => run.reads)).toBeGreaterThan(SEEDS * 3);
  });

  test('the same seed gives the same run', () => {
    expect(randomRun(7)).toEqual(randomRun(7));
  });
});
