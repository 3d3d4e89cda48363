// Creates tiered topics, and measures what they occupy on the brokers' disks and in the object store.
import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { produceLines, readAll } from '../clients/kcat.ts';
import { createTopic, milenaJson, type Cluster } from '../cluster.ts';
import { expect, until } from '../process.ts';
import type { TestStore } from './test-store.ts';

/** The smallest `segment.bytes`. */
export const MIB = 1024 * 1024;
const LINE_BYTES = 1024;

/**
 * Creates a tiered topic with a replica on up to three brokers. By default each replica retains about one segment of 1 MiB.
 */
export async function createTieredTopic(
  cluster: Cluster,
  topic: string,
  { partitions = 1, configs = {} }: { partitions?: number; configs?: Record<string, string | number> } = {},
) {
  const all = { 'remote.storage.enable': true, 'segment.bytes': MIB, 'local.retention.bytes': 1, ...configs };
  await createTopic(cluster.bootstrap, topic, {
    partitions,
    replicas: Math.min(3, cluster.ids('broker').length),
    configs: Object.entries(all).map(([key, value]) => `${key}=${value}`),
  });
}

/** The bytes of a topic's segment files on the broker that has most of them, including files that await deletion. */
export function localBytes(cluster: Cluster, topic: string) {
  const sizeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const bytesOf = (id: number) => globSync(join(cluster.data, `broker-${id}`, `${topic}-*`, '*.log*')).map(sizeOf);
  return Math.max(...cluster.ids('broker').map((id) => bytesOf(id).reduce((sum, bytes) => sum + bytes, 0)));
}

/** Waits until no broker has more than `bytesMax` of a topic on its disk. */
export function untilTiered(cluster: Cluster, topic: string, { bytesMax = MIB, timeoutMs = 90_000 } = {}) {
  return until(`at most ${bytesMax} local bytes of ${topic}`, timeoutMs, () => localBytes(cluster, topic) <= bytesMax);
}

/** The bytes of the remote segments of all topics, including those that no manifest refers to. */
export async function remoteBytes(store: TestStore) {
  const segments = (await store.objects('topics/')).filter(({ key }) => key.endsWith('.log'));
  return segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

const lineOf = (offset: number) => `${offset}`.padEnd(LINE_BYTES, '.');

/** Appends `count` records of 1 KiB to a topic of one partition that ends at offset `from`. Each names its offset. */
export function appendNumbered(cluster: Cluster, topic: string, { from, count }: { from: number; count: number }) {
  const lines = Array.from({ length: count }, (_, index) => `${lineOf(from + index)}\n`);
  return produceLines(cluster.bootstrap, topic, lines.join(''), { batchRecords: 100, timeoutMs: 30_000 });
}

/** Checks that a topic which `appendNumbered` wrote has exactly the offsets from `from` up to `end`. */
export async function expectNumbered(cluster: Cluster, topic: string, { from, end }: { from: number; end: number }) {
  const rows = await readAll(cluster.bootstrap, topic, { timeoutMs: 120_000 });
  const wrong = rows.findIndex(([, offset, value], index) => offset !== from + index || value !== lineOf(offset));
  expect(wrong < 0, `${topic} has offset ${rows[wrong]?.[1]} where ${from + wrong} should be, or a wrong value`);
  expect(rows.length === end - from, `${topic} has ${rows.length} records instead of ${end - from}`);
}

/** Waits until the controller has committed the upload of a topic of one partition up to at least `endOffset`. */
export function untilUploaded(cluster: Cluster, topic: string, endOffset: number) {
  return until(`the upload of ${topic} up to offset ${endOffset}`, 90_000, async () => {
    const { partitions } = (await milenaJson('topic', 'describe', topic, '-b', cluster.bootstrap))[0]!;
    return Number(partitions[0]!.tiering?.remoteEndOffset) >= endOffset;
  });
}
