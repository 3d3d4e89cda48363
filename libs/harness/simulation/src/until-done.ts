import { sleep } from '@milena/platform';
import type { World } from './world';

/** A liveness requirement that applies after healing. */
export interface Demand {
  readonly withinMs: number;
  /** The violation message for a missed deadline, or a function that builds it then. */
  readonly complaint: string | (() => string);
}

/** Checks L1: advances time until `done` resolves, and reports a violation if that takes longer than `withinMs`. */
export async function untilDone(
  world: World,
  run: (forMs: number) => Promise<void>,
  done: Promise<unknown>,
  { withinMs, complaint }: Demand,
): Promise<void> {
  let isDone = false;
  void done.then(() => (isDone = true));
  const { time } = world;
  const untilMs = time.nowMs() + withinMs;
  while (!isDone && time.nowMs() < untilMs) await run(50);
  if (isDone) return;
  const text = typeof complaint === 'string' ? complaint : complaint();
  world.violated('L1 progress after healing', `${text} within ${withinMs} ms`);
}

/** Checks L1: advances time until `find` describes no more problem, and reports the one that remains after `withinMs`. */
export function untilNone(
  world: World,
  run: (forMs: number) => Promise<void>,
  find: () => string | undefined,
  withinMs: number,
): Promise<void> {
  const solved = async (): Promise<void> => {
    while (find() !== undefined) await sleep(world.time.timers, 100);
  };
  return untilDone(world, run, solved(), { withinMs, complaint: () => `${find()}` });
}
