import { createSeededRandom, type SeededRandom } from '@milena/platform/testing';
import { ConsumerRun } from './testing/consumer-run';
import { RandomRun } from './testing/random-run';
import { StreamsRun } from './testing/streams-run';

/** The seeds of the randomized runs. */
const SEEDS = Array.from({ length: 40 }, (_, seed) => seed);

interface Outcome {
  /** What the run reached before it was healed. */
  readonly marks: readonly string[];
  readonly violations: readonly unknown[];
}

/** Returns a function that gives the outcome of a seed, and plays each seed only once. */
function playOnce(Run: new (random: SeededRandom) => RandomRun | ConsumerRun | StreamsRun, steps: number) {
  const outcomes: Outcome[] = [];
  const play = (seed: number): Outcome => {
    const run = new Run(createSeededRandom(seed));
    for (let step = 0; step < steps; step += 1) run.step();
    const marks = [...run.marks];
    run.finish();
    return { marks, violations: run.violations };
  };
  return (seed: number) => (outcomes[seed] ??= play(seed));
}

describe('random runs', () => {
  const outcomeOf = playOnce(RandomRun, 300);

  it.each(SEEDS)('seed %i upholds the group invariants', (seed) => {
    expect(outcomeOf(seed).violations).toEqual([]);
  });

  it('reach every group state and fail over in each', () => {
    const seen = new Set(SEEDS.flatMap((seed) => outcomeOf(seed).marks));
    for (const mark of ['Stable', 'CompletingRebalance', 'PreparingRebalance', 'Empty']) {
      expect(seen).toContain(`failover while ${mark}`);
    }
    expect(seen).toContain('commit accepted');
    expect(seen).toContain('commit of an old generation rejected');
  });
});

describe('random runs of the KIP-848 protocol', () => {
  const outcomeOf = playOnce(ConsumerRun, 400);

  it.each(SEEDS)('seed %i never assigns a partition to two consumers at once', (seed) => {
    expect(outcomeOf(seed).violations).toEqual([]);
  });

  it('reach every group state and fail over in each', () => {
    const seen = new Set(SEEDS.flatMap((seed) => outcomeOf(seed).marks));
    for (const state of ['Stable', 'Reconciling', 'Assigning', 'Empty'])
      expect(seen).toContain(`failover while ${state}`);
    expect(seen).toContain('FENCED_MEMBER_EPOCH');
    expect(seen).toContain('left NONE');
  });
});

describe('random runs of streams groups', () => {
  const outcomeOf = playOnce(StreamsRun, 400);

  it.each(SEEDS)('seed %i never has a task active on two threads at once', (seed) => {
    expect(outcomeOf(seed).violations).toEqual([]);
  });

  it('reach every group state and fail over in each', () => {
    const seen = new Set(SEEDS.flatMap((seed) => outcomeOf(seed).marks));
    for (const state of ['NotReady', 'Assigning', 'Reconciling', 'Stable', 'Empty'])
      expect(seen).toContain(`failover while ${state}`);
    expect(seen).toContain('FENCED_MEMBER_EPOCH');
    expect(seen).toContain('left NONE');
  });
});
