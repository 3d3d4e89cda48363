import { createSeededRandom } from '@milena/platform/testing';
import { ConsumerRun } from './testing/consumer-run';
import { RandomRun } from './testing/random-run';
import { StreamsRun } from './testing/streams-run';

/** The seeds of the randomized runs. */
const SEEDS = Array.from({ length: 40 }, (_, seed) => seed);

describe('random runs', () => {
  it.each(SEEDS)('seed %i upholds the group invariants', (seed) => {
    const run = new RandomRun(createSeededRandom(seed));
    for (let step = 0; step < 300; step += 1) run.step();
    run.finish();
    expect(run.violations).toEqual([]);
  });

  it('reach every group state and fail over in each', () => {
    const seen = new Set<string>();
    for (const seed of SEEDS) {
      const run = new RandomRun(createSeededRandom(seed));
      for (let step = 0; step < 300; step += 1) run.step();
      for (const mark of run.marks) seen.add(mark);
    }
    for (const mark of ['Stable', 'CompletingRebalance', 'PreparingRebalance', 'Empty']) {
      expect(seen).toContain(`failover while ${mark}`);
    }
    expect(seen).toContain('commit accepted');
    expect(seen).toContain('commit of an old generation rejected');
  });
});

describe('random runs of the KIP-848 protocol', () => {
  it.each(SEEDS)('seed %i never assigns a partition to two consumers at once', (seed) => {
    const run = new ConsumerRun(createSeededRandom(seed));
    for (let step = 0; step < 400; step += 1) run.step();
    run.finish();
    expect(run.violations).toEqual([]);
  });

  it('reach every group state and fail over in each', () => {
    const seen = new Set<string>();
    for (const seed of SEEDS) {
      const run = new ConsumerRun(createSeededRandom(seed));
      for (let step = 0; step < 400; step += 1) run.step();
      for (const mark of run.marks) seen.add(mark);
    }
    for (const state of ['Stable', 'Reconciling', 'Assigning', 'Empty'])
      expect(seen).toContain(`failover while ${state}`);
    expect(seen).toContain('FENCED_MEMBER_EPOCH');
    expect(seen).toContain('left NONE');
  });
});

describe('random runs of streams groups', () => {
  it.each(SEEDS)('seed %i never has a task active on two threads at once', (seed) => {
    const run = new StreamsRun(createSeededRandom(seed));
    for (let step = 0; step < 400; step += 1) run.step();
    run.finish();
    expect(run.violations).toEqual([]);
  });

  it('reach every group state and fail over in each', () => {
    const seen = new Set<string>();
    for (const seed of SEEDS) {
      const run = new StreamsRun(createSeededRandom(seed));
      for (let step = 0; step < 400; step += 1) run.step();
      for (const mark of run.marks) seen.add(mark);
    }
    for (const state of ['NotReady', 'Assigning', 'Reconciling', 'Stable', 'Empty'])
      expect(seen).toContain(`failover while ${state}`);
    expect(seen).toContain('FENCED_MEMBER_EPOCH');
    expect(seen).toContain('left NONE');
  });
});
