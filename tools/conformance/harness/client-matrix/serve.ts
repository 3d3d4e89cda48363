// Runs the actions of a Node client wrapper: JSON requests on stdin, responses on stdout (README.md).
import { createInterface } from 'node:readline';
import { performance } from 'node:perf_hooks';
import { until } from '../process.ts';
import { Missing } from './conversation.ts';

/** A read ends after this long without records, because a partition may end with invisible transaction markers. */
const silenceMs = 2_000;
const readWithinMs = 40_000;

const withoutBigInts = (_, value) => (typeof value === 'bigint' ? `${value}` : value);

/** `actions` has a function for everything in README.md. */
export async function serve(actions) {
  for await (const line of createInterface({ input: process.stdin })) {
    const { action, ...options } = JSON.parse(line);
    const done = Promise.resolve(options).then(actions[action]);
    const response = await done.then(
      (result) => ({ result: result ?? null }),
      (error) => (error instanceof Missing ? { missing: error.message } : { error: error.stack }),
    );
    process.stdout.write(`${JSON.stringify(response, withoutBigInts)}\n`);
  }
}

/** Collects consumed values until every partition has reached its end offset in `ends`. */
export function startReading(ends) {
  const left = new Set([...ends].filter(([, end]) => end > 0).map(([partition]) => partition));
  const values = [];
  let lastAt = performance.now();
  return {
    add({ partition, offset, value }) {
      values.push(`${value}`);
      lastAt = performance.now();
      if (Number(offset) + 1 >= ends.get(partition)) left.delete(partition);
    },
    async all() {
      const isOver = () => left.size === 0 || (values.length > 0 && performance.now() - lastAt > silenceMs);
      await until('the end of every partition', readWithinMs, isOver);
      return values;
    },
  };
}
