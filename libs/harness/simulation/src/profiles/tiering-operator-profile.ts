import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { CarelessOperator } from '../workload/tiering/careless-operator';
import { createWorld } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

/** Far more than the operator needs. Most steps have a shorter limit of their own. */
const RUN_MS_MAX = 120_000;

/**
 * Runs one seed of the `tiering-operator` profile: a small cluster with tiered storage and no faults, whose operator copies
 * it, gives a broker another store, restores it, and changes its topics in any order.
 */
export async function runTieringOperatorSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const world = createWorld(seed, options);
  const operator = new CarelessOperator(world);
  return playWorld(seed, {
    name: 'tiering-operator',
    world,
    checkAfterEvent() {},
    acknowledged: () => operator.acknowledged,
    play: (run) =>
      untilDone(world, run, operator.run(), { withinMs: RUN_MS_MAX, complaint: 'the operator did not finish' }),
  });
}
