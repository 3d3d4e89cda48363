import type { Writable } from 'node:stream';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, milenaJson } from '../harness/cluster.ts';
import { PLAINTEXT_KINDS } from '../harness/cluster-kinds.ts';
import { produceLines, readAll, type LogRow } from '../harness/clients/kcat.ts';
import { expect } from '../harness/process.ts';

export const title =
  'kcat produces a million records with idempotence and acks=all, in every codec, and consumes them unchanged';
export const needs = ['kcat'];
export const tier = 'affected';
export const timeoutMs = 240_000;
export const clusterKinds = [...PLAINTEXT_KINDS, 'secured'];

const producers = 2;
const recordsEach = 500_000;

/** Writes `recordsEach` lines of 100 bytes, `producer:sequence:padding`, minding back-pressure. */
const lines = (producer: number) => async (stdin: Writable) => {
  const batch = 10_000;
  for (let from = 0; from < recordsEach; from += batch) {
    let text = '';
    for (let sequence = from; sequence < from + batch; sequence += 1)
      text += `${`${producer}:${sequence}:`.padEnd(100, 'x')}\n`;
    if (!stdin.write(text)) await new Promise((resolve) => stdin.once('drain', resolve));
  }
  stdin.end();
};

function check(rows: readonly LogRow[]) {
  expect(rows.length === producers * recordsEach, `${rows.length} records read, ${producers * recordsEach} sent`);
  const seen = Array.from({ length: producers }, () => new Uint8Array(recordsEach));
  const last = new Map<string, number>();
  for (const [partition, , value] of rows) {
    const [producer = NaN, sequence = NaN] = value.split(':', 2).map(Number);
    expect(value.length === 100, `a record of ${value.length} bytes`);
    expect(seen[producer]![sequence] === 0, `${producer}:${sequence} stands twice`);
    seen[producer]![sequence] = 1;
    const key = `${producer}/${partition}`;
    expect(
      (last.get(key) ?? -1) < sequence,
      `${producer}:${sequence} stands after ${last.get(key)} in partition ${partition}`,
    );
    last.set(key, sequence);
  }
  expect(last.size > producers, 'records went to several partitions');
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster();
  try {
    note(`3 + 3 processes ready after ${Math.round(cluster.readyAfterMs!)} ms`);
    for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
      const topic = `million-${codec}`;
      const address = ['--bootstrap-server', cluster.bootstrap];
      await createTopic(cluster.bootstrap, topic, { partitions: 6, replicas: 3 });
      const started = Date.now();
      await Promise.all(
        Array.from({ length: producers }, (_, index) =>
          produceLines(cluster.bootstrap, topic, lines(index), { codec }),
        ),
      );
      const produced = Date.now();
      const rows = await readAll(cluster.bootstrap, topic);
      const read = Date.now();
      check(rows);
      note(`${codec}: produced in ${produced - started} ms, read in ${read - produced} ms`);
      await milenaJson('topic', 'delete', topic, ...address);
    }
  } finally {
    await cluster.stop();
  }
}
