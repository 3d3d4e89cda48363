import { statSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic } from '../harness/cluster.ts';
import { checkPartitionDirectory } from '../harness/clients/check-partition-directory.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { readTable, type TableRow } from '../harness/clients/kcat.ts';
import { python } from '../harness/prerequisites.ts';
import { expect, run as runTool, until } from '../harness/process.ts';

export const title =
  'a compacted topic retains the last value of every key while eight producers write and brokers are killed';
export const needs = ['kcat', 'python', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'table';
const producers = 8;
/** Every tenth key is deleted in the end. */
const isDeleted = (key: number) => key % 10 === 0;

/** Writes a producer's share of the table; see table.py. */
function write(bootstrap: string, producer: number, keys: number, rounds: number) {
  const codec = ['none', 'lz4', 'zstd', 'gzip'][producer % 4];
  const options = { bootstrap, topic, producer, producers, keys, rounds, codec };
  const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  return runTool(python(), [join(import.meta.dirname, '../harness/clients/table.py'), ...args], {
    timeoutMs: 3_600_000,
  });
}

/** Bytes of the log files of a partition on a broker. */
function sizeOf(directory: string) {
  const logs = readdirSync(directory).filter((name) => name.endsWith('.log'));
  return logs.reduce((sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0), 0);
}

/** Checks that every key has its last value, or none if it was deleted, and that offsets increase. */
function checkTable(rows: readonly TableRow[], keys: number, rounds: number) {
  const table = new Map<number, string | null>();
  let previous = -1;
  for (const [offset, key, value] of rows) {
    expect(offset > previous, `offset ${offset} follows ${previous}`);
    previous = offset;
    table.set(Number(key), value);
  }
  for (let key = 0; key < keys; key += 1) {
    const expected = isDeleted(key) ? null : `${rounds}`.padEnd(80, '.');
    const found = table.get(key) ?? null;
    expect(found === expected, `key ${key} is ${found}, not ${expected}`);
  }
}

/** Checks that the Java consumer and kafkajs also read past the offset gaps. */
async function checkOtherReaders(bootstrap: string, rows: readonly TableRow[]) {
  const java = await kafkaTool(
    'kafka-console-consumer',
    bootstrap,
    '--topic',
    topic,
    '--from-beginning',
    '--max-messages',
    `${rows.length}`,
  );
  expect(java.split('\n').length - 1 === rows.length, `Java's consumer reads another number of records`);
  const kafkajs = await runTool(process.execPath, [
    join(import.meta.dirname, '../harness/clients/kafkajs-reader.ts'),
    bootstrap,
    topic,
    `${rows.length}`,
  ]);
  expect(kafkajs.stdout === rows.map(([offset]) => `${offset}\n`).join(''), 'kafkajs reads other offsets');
}

export async function run(note: Note, { startCluster, rounds }: CaseContext) {
  // With --rounds 20 a million keys are written twenty times, and read by kcat and dump-log only.
  const isLarge = rounds !== undefined;
  const keys = isLarge ? 1_000_000 : 5_000;
  const times = rounds ?? 40;
  const segmentBytes = (isLarge ? 32 : 1) * 1024 * 1024;
  const cluster = await startCluster({
    controllers: 1,
    set: [
      `log.segment.bytes=${segmentBytes}`,
      'log.cleaner.backoff.ms=200',
      'log.cleaner.min.cleanable.ratio=0.3',
      'log.cleaner.delete.retention.ms=1000',
      'broker.session.timeout.ms=3000',
    ],
  });
  try {
    await createTopic(cluster.bootstrap, topic, { partitions: 1, replicas: 3, configs: ['cleanup.policy=compact'] });
    let isWriting = true;
    const writers = Array.from({ length: producers }, (_, each) => write(cluster.bootstrap, each, keys, times));
    const written = Promise.all(writers).finally(() => (isWriting = false));
    written.catch(() => {});
    let kills = 0;
    while (isWriting || kills < 3) {
      const broker = (kills % 3) + 1;
      await cluster.killAndRestart('broker', broker);
      await cluster.inEveryIsr(topic, broker, 60_000);
      kills += 1;
    }
    await written;
    const directories = cluster.ids('broker').map((id) => join(cluster.data, `broker-${id}`, `${topic}-0`));
    // The active segment is not compacted, and less than half of the rest may be dirty.
    const compactedBytes = 2 * keys * 100 + 2 * segmentBytes;
    await until('every replica to be compacted', isLarge ? 600_000 : 60_000, () =>
      directories.every((each) => sizeOf(each) < compactedBytes),
    );
    const rows = await readTable(cluster.bootstrap, topic);
    checkTable(rows, keys, times);
    note(`${keys} keys written ${times} times, ${kills} kills: ${rows.length} of ${keys * times} records are left`);
    if (!isLarge) await checkOtherReaders(cluster.bootstrap, rows);
    for (const id of cluster.ids('broker')) {
      await cluster.terminate('broker', id, 20_000);
    }
    for (const directory of directories) await checkPartitionDirectory(directory);
  } finally {
    await cluster.stop();
  }
}
