import { setTimeout as delay } from 'node:timers/promises';
import type { History } from './history.ts';

/**
 * The time within which the cluster and every client must recover once a fault has ended. With their default timeouts,
 * clients notice a dead connection after 30 s (Java) or 60 s (librdkafka), and groups a dead member after 45 s.
 */
export const RECOVERY_TIMEOUT_MS = 120_000;

/** The start tests no recovery. On a slow machine, the first handshakes of a cold JVM with all brokers take minutes. */
export const START_TIMEOUT_MS = 600_000;

/** Polls until `whyNot` returns undefined. Throws with its last result after `timeoutMs`. */
export async function waitFor(
  whyNot: () => string | undefined | Promise<string | undefined>,
  timeoutMs = RECOVERY_TIMEOUT_MS,
) {
  const deadline = Date.now() + timeoutMs;
  for (let reason = await whyNot(); reason !== undefined; reason = await whyNot()) {
    if (Date.now() > deadline) throw new Error(`after ${timeoutMs / 1000} s, ${reason}`);
    await delay(250);
  }
}

/** Waits until each of the flows has completed work that it began after this call. */
export function waitForFlows(history: History, flows: string[], timeoutMs = RECOVERY_TIMEOUT_MS) {
  const since = Date.now();
  return waitFor(() => {
    const behind = history.behind(flows, since);
    return behind.length === 0
      ? undefined
      : `${behind.length} flows have no progress: ${behind.slice(0, 12).join(', ')}`;
  }, timeoutMs);
}

export const sleepSeconds = (seconds: number) => delay(seconds * 1000);
