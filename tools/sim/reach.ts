// Counts how many seeds reach each storm and rare state of their profile. A state that is never reached is untested.
import type { SeedReport } from '@milena/simulation';
import type { Simulation } from './tasks.ts';

/** One seed in a hundred. */
const SHARE_MIN = 0.01;
/** The minimum number of seeds for meaningful coverage figures. */
const SEEDS_MIN = 200;
/** With this many seeds, a state with the minimum share is practically never missed by chance. */
const SEEDS_CERTAIN = 500;

export class Reach {
  /** By profile: its seeds, and how many of them reached each state. */
  readonly #profiles = new Map<string, { seeds: number; counts: Map<string, number> }>();

  /** `rareStates` lists the states that each profile must reach. */
  constructor(rareStates: Simulation['RARE_STATES']) {
    for (const [profile, states] of Object.entries<readonly string[]>(rareStates)) {
      this.#profiles.set(profile, { seeds: 0, counts: new Map(states.map((state) => [state, 0])) });
    }
  }

  add({ profile, marks }: SeedReport) {
    const played = this.#profiles.get(profile)!;
    played.seeds += 1;
    for (const mark of marks) if (played.counts.has(mark)) played.counts.set(mark, played.counts.get(mark)! + 1);
  }

  /** Prints the states that are reached too rarely, or else the rarest. Returns false if a state is unreachable. */
  report() {
    let isAllReached = true;
    for (const [profile, { seeds, counts }] of this.#profiles) {
      if (seeds < SEEDS_MIN) continue;
      const rarest = [...counts].sort(([, left], [, right]) => left - right);
      const seldom = rarest.filter(([, count]) => count < seeds * SHARE_MIN).length;
      console.log(
        `${profile}: ${counts.size - seldom} of ${counts.size} storms and rare states reached by one seed in a hundred`,
      );
      for (const [state, count] of rarest.slice(0, Math.max(3, seldom))) {
        const isOutOfReach = count === 0 && seeds >= SEEDS_CERTAIN;
        console.log(`${isOutOfReach ? 'FAILED' : ' '} reached by ${count} of ${seeds}: ${state}`);
        isAllReached &&= !isOutOfReach;
      }
    }
    return isAllReached;
  }
}
