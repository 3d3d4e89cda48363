// Runs the actions of a Node client wrapper: JSON requests on stdin, responses on stdout (README.md).
import { createInterface } from 'node:readline';
import { performance } from 'node:perf_hooks';
import { until } from '../process.ts';
import type { ActionTable, Signatures } from './actions.ts';
import { Missing } from './conversation.ts';

/** A read ends after this long without records, because a partition may end with invisible transaction markers. */
const silenceMs = 2_000;
const readWithinMs = 40_000;

const withoutBigInts = (_: string, value: unknown) => (typeof value === 'bigint' ? `${value}` : value);

type Actions<Table extends ActionTable<Table>> = {
  [Name in keyof Table]: (options: Table[Name][0]) => Promise<Table[Name][1]>;
};

async function perform<Table extends ActionTable<Table>, Name extends keyof Table>(
  actions: Actions<Table>,
  action: Name,
  options: Table[Name][0],
): Promise<unknown> {
  return actions[action](options);
}

/** `actions` has a function for everything in README.md. */
export async function serve<Table extends ActionTable<Table> = Signatures>(actions: NoInfer<Actions<Table>>) {
  for await (const line of createInterface({ input: process.stdin })) {
    const { action, ...options }: { action: keyof Table } = JSON.parse(line);
    const done = perform<Table, keyof Table>(actions, action, options);
    const response = await done.then(
      (result) => ({ result: result ?? null }),
      (error: Error) => (error instanceof Missing ? { missing: error.message } : { error: error.stack }),
    );
    process.stdout.write(`${JSON.stringify(response, withoutBigInts)}\n`);
  }
}

/** Collects consumed values until every partition has reached its end offset in `ends`. */
export function startReading(ends: ReadonlyMap<number, number>) {
  const left = new Set([...ends].filter(([, end]) => end > 0).map(([partition]) => partition));
  const values: string[] = [];
  let lastAt = performance.now();
  return {
    add({ partition, offset, value }: { partition: number; offset: string | bigint; value: Buffer | string | null }) {
      values.push(`${value}`);
      lastAt = performance.now();
      if (Number(offset) + 1 >= ends.get(partition)!) left.delete(partition);
    },
    async all() {
      const isOver = () => left.size === 0 || (values.length > 0 && performance.now() - lastAt > silenceMs);
      await until('the end of every partition', readWithinMs, isOver);
      return values;
    },
  };
}
