import { CommandFailure } from '@milena/cli-runtime';
import type { Wait } from './restart-rules';

const POLL_INTERVAL_MS = 500;
/** Minimum time between two lines of one wait. A broker that catches up reports another partition at each poll. */
const LINE_INTERVAL_MS = 5_000;

/** The progress output, and the passage of time. */
export interface WaitEnvironment {
  report(line: string): void;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

/**
 * Polls until there is a value, and reports what it waits for. A failed call is a reason to wait, because the gateway
 * or the active controller may be the node that restarts. Throws a CommandFailure with the last reason after `timeoutMs`.
 */
export async function waitFor<Value>(
  poll: () => Promise<Wait<Value>>,
  timeoutMs: number,
  { report, nowMs, sleep }: WaitEnvironment,
): Promise<Value> {
  const deadlineMs = nowMs() + timeoutMs;
  let reported = { reason: '', atMs: -Infinity };
  for (;;) {
    const outcome = await poll().catch((error: unknown) => {
      if (error instanceof CommandFailure) return { waitsFor: error.message };
      throw error;
    });
    if ('value' in outcome) return outcome.value;
    const reason = outcome.waitsFor;
    if (nowMs() >= deadlineMs) throw new CommandFailure(124, `timed out after ${timeoutMs / 1_000} s: ${reason}`);
    if (reason !== reported.reason && nowMs() - reported.atMs >= LINE_INTERVAL_MS) {
      report(`waiting: ${reason}`);
      reported = { reason, atMs: nowMs() };
    }
    await sleep(POLL_INTERVAL_MS);
  }
}
