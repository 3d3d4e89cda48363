import { setTimeout as delay } from 'node:timers/promises';
import { CommandFailure } from '@milena/cli-runtime';

const POLL_MS = 15;

/** The timeout and abort signal of a wait. */
export interface WaitLimits {
  readonly withinMs: number;
  /** Aborts the wait with the signal's reason. */
  readonly signal: AbortSignal;
}

/** Polls until the result is defined. At the timeout, throws a CommandFailure that names `what` was awaited. */
export async function until<Response>(
  what: string,
  { withinMs, signal }: WaitLimits,
  send: () => Promise<Response | undefined>,
): Promise<Response> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    signal.throwIfAborted();
    const response = await send();
    if (response !== undefined) return response;
    if (performance.now() > deadline)
      throw new CommandFailure(124, `timed out after ${withinMs / 1000} s waiting for ${what}`);
    await delay(POLL_MS, undefined, { signal }).catch(() => signal.throwIfAborted());
  }
}
