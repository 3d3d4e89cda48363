import { setTimeout as delay } from 'node:timers/promises';

/** Waits until a condition holds, by default for at most ten seconds. */
export async function until(condition: () => boolean | Promise<boolean>, timeoutMs = 10_000): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error('it did not happen in time');
    await delay(10);
  }
}
