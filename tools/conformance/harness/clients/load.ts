// Starts and stops the continuous load of load.py, and checks its acknowledgements against the log.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, until } from '../process.ts';
import { python } from '../prerequisites.ts';
import { librdkafkaSecurity } from '../secured/client-security.ts';
import type { LogRow } from './kcat.ts';

/** The outcome of one record of the load. `sent` and `done` are milliseconds of the monotonic clock. */
export type LoadRow = { value: string; sent: number; done: number } & (
  | { error?: undefined; partition: number; offset: number }
  | { error: string; partition?: undefined; offset?: undefined }
);

export interface LoadOptions {
  bootstrap: string;
  topic: string;
  partitions: number;
  /** The prefix of the values, which tells several loads apart. */
  producer?: string;
  /** Records per second. */
  rate?: number;
  keyBytes?: number;
  seconds?: number;
  /** librdkafka settings. */
  set?: Record<string, string | number | boolean>;
  /** Where the file of acknowledgements is written. */
  directory: string;
  launcher?: readonly string[];
}

export type Load = Awaited<ReturnType<typeof startLoad>>;

/** Starts the load; `stop()` ends it, waits for every outcome and returns the rows. `launcher` is a command line that runs the load, such as nsenter. */
export async function startLoad({
  bootstrap,
  topic,
  partitions,
  producer = 'p',
  rate = 500,
  keyBytes = 0,
  seconds = 3600,
  set = {},
  directory,
  launcher = [],
}: LoadOptions) {
  const acks = join(directory, `acks-${producer}.jsonl`);
  const script = join(import.meta.dirname, 'load.py');
  const args = [
    script,
    '--bootstrap',
    bootstrap,
    '--topic',
    topic,
    '--partitions',
    `${partitions}`,
    '--producer',
    producer,
    '--key-bytes',
    `${keyBytes}`,
    '--seconds',
    `${seconds}`,
    '--set',
    JSON.stringify({ ...librdkafkaSecurity(), ...set }),
  ];
  const [command, ...leading] = [...launcher, python()];
  const child = spawn(command, [...leading, ...args, '--rate', `${rate}`, '--acks', acks], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk));
  child.stderr.on('data', (chunk: Buffer) => (output += chunk));
  await until('the load to start', 15_000, () => output.includes('started'));
  const rows = () =>
    readFileSync(acks, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line): LoadRow => JSON.parse(line));
  return {
    rows,
    /** What its client has logged. */
    output: () => output,
    isRunning: () => child.exitCode === null,
    /** The current state, for failure messages. */
    describe() {
      const all = rows();
      const acknowledged = all.filter(({ error }) => error === undefined).length;
      return `${child.exitCode === null ? 'runs' : `ended: ${output}`}, ${acknowledged} of ${all.length} acknowledged`;
    },
    async stop() {
      child.kill('SIGTERM');
      await until('the load to flush', 120_000, () => child.exitCode !== null);
      expect(child.exitCode === 0, `the load ended with code ${child.exitCode}: ${output.slice(-1000)}`);
      return rows();
    },
    kill: () => child.kill('SIGKILL'),
  };
}

/** No acknowledged record lost, none twice, each producer's records of a partition in the order sent. Returns a summary. */
export function verifyLoad(rows: readonly LoadRow[], log: readonly LogRow[]) {
  const acknowledged = rows.filter((row) => row.error === undefined);
  const seen = new Map<string, string>();
  const last = new Map<string, number>();
  for (const [partition, offset, value] of log) {
    expect(!seen.has(value), `${value} stands twice: ${seen.get(value)} and ${partition}@${offset}`);
    seen.set(value, `${partition}@${offset}`);
    const [producer, sequence] = value.split(':');
    const key = `${producer}/${partition}`;
    expect(
      (last.get(key) ?? -1) < Number(sequence),
      `${value} stands after ${producer}:${last.get(key)} in partition ${partition}`,
    );
    last.set(key, Number(sequence));
  }
  for (const { value, partition, offset } of acknowledged) {
    expect(seen.has(value), `${value} was acknowledged at ${partition}@${offset} and is lost`);
    expect(
      seen.get(value) === `${partition}@${offset}`,
      `${value} was acknowledged at ${partition}@${offset} but stands at ${seen.get(value)}`,
    );
  }
  expect(acknowledged.length > 0, 'nothing was acknowledged');
  return `${acknowledged.length} acknowledged, ${rows.length - acknowledged.length} failed, ${log.length} in the log`;
}
