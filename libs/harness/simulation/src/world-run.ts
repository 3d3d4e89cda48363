import type { SeedReport } from './seed-report';
import { ViolationFound } from './violation';
import type { World } from './world';

/** A run of one profile in a world. */
export interface WorldRun {
  readonly name: string;
  readonly world: World;
  /** Runs the checks that are cheap enough for every event. */
  checkAfterEvent(): void;
  /** Runs the profile: faults, healing and the liveness checks. `run` advances virtual time. */
  play(run: (forMs: number) => Promise<void>): Promise<void>;
  /** Returns the number of acknowledged writes so far. */
  acknowledged(): number;
}

/** Runs a profile to its end or to its first violation. */
export async function playWorld(
  seed: number,
  { name, world, checkAfterEvent, play, acknowledged }: WorldRun,
): Promise<SeedReport> {
  const advance = async (forMs: number): Promise<void> => {
    const ended = (): boolean => {
      if (world.violation === undefined) guarded(checkAfterEvent);
      return world.violation !== undefined;
    };
    const leftMs = world.choices.untilMs - world.time.nowMs();
    if (await world.time.runUntil(ended, Math.min(forMs, leftMs))) throw new ViolationFound(world.violation!);
    if (leftMs < forMs) throw new ScriptEnds();
  };
  try {
    await play(advance);
  } catch (error) {
    if (world.violation === undefined && !(error instanceof ScriptEnds)) throw error;
  }
  return {
    seed,
    profile: name,
    hash: world.hash.value,
    events: world.hash.events,
    simulatedMs: world.time.nowMs(),
    acknowledged: acknowledged(),
    marks: [...world.marks],
    violation: world.violation,
    choices: world.choices.made,
  };
}

/** Thrown to end a run when its script's `untilMs` is reached. */
class ScriptEnds extends Error {
  override readonly name = 'ScriptEnds';
}

/** Runs a check and swallows `ViolationFound`: the world has already recorded the violation. */
function guarded(check: () => void): void {
  try {
    check();
  } catch (error) {
    if (!(error instanceof ViolationFound)) throw error;
  }
}
