import { setTimeout as delay } from 'node:timers/promises';
import { CommandFailure } from '../command-failure';

const POLL_MS = 15;

/** The timeout and abort signal of a wait. */
export interface WaitLimits {
  readonly withinMs: number;
  /** Aborts the wait with the signal's reason. */
  readonly signal: AbortSignal;
}

/** Polls until the result is defined. At the timeout, throws a CommandFailure that names `what` was awaited. */
export async function until<Answer>(
  what: string,
  { withinMs, signal }: WaitLimits,
  ask: () => Promise<Answer | undefined>,
): Promise<Answer> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    signal.throwIfAborted();
    const answer = await ask();
    if (answer !== undefined) return answer;
    if (performance.now() > deadline)
      throw new CommandFailure(124, `timed out after ${withinMs / 1000} s waiting for ${what}`);
    await delay(POLL_MS, undefined, { signal }).catch(() => signal.throwIfAborted());
  }
}
