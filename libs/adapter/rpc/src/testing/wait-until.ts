/** Polls a condition in every iteration of the event loop until it holds. Rejects after `withinMs`. */
export async function waitUntil(condition: () => boolean, withinMs = 5000): Promise<void> {
  const untilMs = performance.now() + withinMs;
  while (!condition()) {
    if (performance.now() > untilMs) throw new Error('it did not happen in time');
    await new Promise((resolve) => setImmediate(resolve));
  }
}
