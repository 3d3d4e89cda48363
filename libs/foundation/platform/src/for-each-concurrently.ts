import { success, type Result } from '@milena/model';

/** Runs `work` for all items, at most `concurrency` at a time. After a failure, it starts no more. */
export async function forEachConcurrently<Item>(
  items: readonly Item[],
  concurrency: number,
  work: (item: Item) => Promise<Result<unknown>>,
): Promise<Result<void>> {
  let next = 0;
  let outcome: Result<void> = success(undefined);
  const runWorker = async (): Promise<void> => {
    while (next < items.length && outcome.ok) {
      const result = await work(items[next++] as Item);
      if (!result.ok && outcome.ok) outcome = result;
    }
  };
  await Promise.all(Array.from({ length: Math.min(concurrency, items.length) }, runWorker));
  return outcome;
}
