// Metadata, produce and consume through unmodified kcat (librdkafka).
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { run, type RunOptions } from '../process.ts';

/** A partition as `kcat -L -J` prints it. `leader` is -1 if there is none. */
export interface KcatPartition {
  partition: number;
  leader: number;
  replicas: { id: number }[];
  isrs: { id: number }[];
  error?: string;
}

/** The output of `kcat -L -J`. The `name` of a broker is its `host:port`. */
export interface KcatMetadata {
  controllerid: number;
  brokers: { id: number; name: string }[];
  topics: { topic: string; error?: string; partitions: KcatPartition[] }[];
}

/** A record as `readAll` returns it. */
export type LogRow = [partition: number, offset: number, value: string];

/** A record as `readTable` returns it. */
export type TableRow = [offset: number, key: string, value: string | null];

/** Cluster metadata as kcat prints it; `topics[].partitions[].{partition,leader,replicas[].id,isrs[].id}`. */
export async function metadataOf(bootstrap: string, topic?: string): Promise<KcatMetadata> {
  const args = ['-b', bootstrap, '-L', '-J', '-m', '5', ...(topic === undefined ? [] : ['-t', topic])];
  const { stdout } = await run('kcat', args, { timeoutMs: 10_000 });
  return JSON.parse(stdout);
}

/** The partitions of a topic; none if it does not exist. */
export const partitionsOf = async (bootstrap: string, topic: string) =>
  (await metadataOf(bootstrap, topic)).topics[0]!.partitions;

interface ProduceOptions extends Omit<RunOptions, 'input'> {
  partition?: number;
  /** Properties of librdkafka, as `key=value`. */
  settings?: readonly string[];
  /** Further arguments of kcat. */
  flags?: readonly string[];
}

/** Produces each line of `input` as a record. kcat's defaults apply to what is left out. */
export function produce(
  bootstrap: string,
  topic: string,
  input: RunOptions['input'],
  { partition, settings = [], flags = [], ...options }: ProduceOptions = {},
) {
  const args = ['-b', bootstrap, '-P', '-t', topic, ...settings.flatMap((setting) => ['-X', setting])];
  if (partition !== undefined) args.push('-p', `${partition}`);
  return run('kcat', [...args, ...flags], { ...options, input });
}

/**
 * Produces lines written by `write(stdin)`, acks=all and idempotent; resolves when every one was acknowledged. Keyed ones are
 * `key:value`, and go where Java's clients would put them.
 */
export async function produceLines(
  bootstrap: string,
  topic: string,
  write: RunOptions['input'],
  { codec = 'none', batchRecords = 10_000, timeoutMs = 300_000, isKeyed = false } = {},
) {
  const batching = [`batch.num.messages=${batchRecords}`, 'linger.ms=20', 'queue.buffering.max.messages=200000'];
  await produce(bootstrap, topic, write, {
    settings: ['enable.idempotence=true', 'acks=all', ...batching],
    flags: ['-z', codec, ...(isKeyed ? ['-K', ':', '-X', 'partitioner=murmur2_random'] : [])],
    timeoutMs,
  });
}

/** Everything a topic holds, as rows [partition, offset, value], read to the end of every partition. */
export async function readAll(
  bootstrap: string,
  topic: string,
  {
    timeoutMs = 300_000,
    configFile,
    launcher = [],
  }: { timeoutMs?: number; configFile?: string | undefined; launcher?: readonly string[] | undefined } = {},
): Promise<LogRow[]> {
  const args = [
    ...(configFile === undefined ? [] : ['-F', configFile]),
    '-b',
    bootstrap,
    '-C',
    '-t',
    topic,
    '-o',
    'beginning',
    '-e',
    '-q',
    '-f',
    '%p %o %s\n',
    '-X',
    'check.crcs=true',
  ];
  const [command, ...leading] = [...launcher, 'kcat'];
  const { stdout } = await run(command, [...leading, ...args], { timeoutMs });
  return stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [partition, offset] = line.split(' ', 2);
      return [Number(partition), Number(offset), line.slice(partition!.length + offset!.length + 2)];
    });
}

/**
 * Everything a keyed topic of one partition holds, as rows [offset, key, value] with null for deletions. Read line by line: a
 * large table is longer than a string may be.
 */
export async function readTable(bootstrap: string, topic: string, { timeoutMs = 300_000 } = {}) {
  const args = ['-b', bootstrap, '-C', '-t', topic, '-o', 'beginning', '-e', '-q', '-X', 'check.crcs=true'];
  const child = spawn('kcat', [...args, '-f', '%o %k %S %s\n'], {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: timeoutMs,
  });
  const ended = once(child, 'close');
  const rows: TableRow[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    const [offset, key, bytes, value] = line.split(' ');
    rows.push([Number(offset), key!, bytes === '-1' ? null : value!]);
  }
  const [code, signal]: unknown[] = await ended;
  if (code !== 0) throw new Error(`kcat ended with ${code ?? signal} while it read ${topic}`);
  return rows;
}

/** The first `count` records of a topic: for a topic that is written all the time and so has no end to read to. */
export async function readSome(bootstrap: string, topic: string, count: number) {
  const args = ['-b', bootstrap, '-C', '-t', topic, '-o', 'beginning', '-c', `${count}`, '-q', '-f', '%s\n'];
  const { stdout } = await run('kcat', args, { timeoutMs: 30_000 });
  return stdout.split('\n').filter((line) => line !== '');
}
