// The replicas of each partition end up identical. This reads the segment files, with none of Milena's code.
import { join } from 'node:path';
import { batchesIn, HEADER_BYTES, localStartOffset } from '../../conformance/harness/bit-rot/segment-bytes.ts';
import { COMPACTED_TOPIC, LARGE_TOPIC, TIERED_TOPICS, type Topics } from '../clients/workload.ts';

type Batches = ReturnType<typeof batchesIn>;

interface Broker {
  name: string;
  logDirectory: string;
}

/** The offset of the last record of each key that is not deleted. The batches must be uncompressed. */
function liveKeys(batches: Batches) {
  const keys = new Map<string, number>();
  for (const { bytes, baseOffset } of batches) {
    let position = HEADER_BYTES;
    const varint = () => {
      let value = 0;
      for (let factor = 1; ; factor *= 128) {
        const byte = bytes[position++]!;
        value += (byte & 0x7f) * factor;
        if (byte < 0x80) return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
      }
    };
    while (position < bytes.length) {
      const length = varint();
      const end = position + length;
      position += 1; // attributes
      varint(); // timestamp delta
      const offset = baseOffset + varint();
      const keyLength = varint();
      const key = bytes.toString('latin1', position, position + keyLength);
      position += keyLength;
      if (varint() < 0) keys.delete(key);
      else keys.set(key, offset);
      position = end;
    }
  }
  return [...keys].sort((a, b) => a[1] - b[1]).map(([key, offset]) => ({ offset, bytes: Buffer.from(key) }));
}

/** What must be equal in the replicas: the live keys of a compacted topic, or else the batches from `fromOffset` on. */
const contentOf = (topic: string, batches: Batches, fromOffset: number) =>
  topic === COMPACTED_TOPIC
    ? liveKeys(batches)
    : batches
        .filter(({ baseOffset }) => baseOffset >= fromOffset)
        .map(({ baseOffset, bytes }) => ({ offset: baseOffset, bytes }));

interface Topic {
  topic: string;
  config: Topics[string]['config'];
  isTiered: boolean;
}

function checkPartition({ topic, config, isTiered }: Topic, partition: string, brokers: Broker[]) {
  const logs = brokers.map(({ logDirectory }) => batchesIn(join(logDirectory, partition)));
  // Each replica deletes its old segments by itself.
  const startOf = ({ logDirectory }: Broker, at: number) =>
    logs[at]![0]?.baseOffset ?? localStartOffset(join(logDirectory, partition));
  const fromOffset = Math.max(...brokers.map(startOf));
  const [first = [], ...others] = logs.map((batches) => contentOf(topic, batches, fromOffset));
  const problems = others.flatMap((content, index) => {
    const longer = content.length > first.length ? content : first;
    const isEqual = (at: number) =>
      first[at]?.offset === content[at]?.offset && first[at]!.bytes.equals(content[at]!.bytes);
    const different = longer.find((_, at) => !isEqual(at));
    if (different === undefined) return [];
    return [`${brokers[0]!.name} and ${brokers[index + 1]!.name} differ in ${partition} at offset ${different.offset}`];
  });
  // Only `retention.bytes` and tiering may move the start of a local log. Records below the log start are not audited.
  const retainedBytes = logs[0]!.reduce((sum, { bytes }) => sum + bytes.length, 0);
  const wantedBytes = Number(config['retention.bytes'] ?? Infinity) / 2;
  if (topic !== COMPACTED_TOPIC && !isTiered && fromOffset > 0 && retainedBytes < wantedBytes)
    problems.push(`${partition} starts at offset ${fromOffset} and has only ${retainedBytes} bytes`);
  // Retention deletes whole segments, and only at intervals.
  const bytesMax = Number(config['retention.bytes']) + 3 * Number(config['segment.bytes']);
  if (topic === LARGE_TOPIC && retainedBytes > bytesMax)
    problems.push(`retention has left ${retainedBytes} bytes in ${partition}`);
  return problems.map((message) => ({ message }));
}

/** What the checks of the log directories need of a cluster. */
export interface ReplicaLogs {
  partitions: Record<string, { replicas: number[] }>;
  withId: (id: number) => { logDirectoryOf: (id: number) => string };
  store?: object | undefined;
}

/** The brokers must not be writing. */
export function checkReplicas(cluster: ReplicaLogs, topics: Topics) {
  return Object.entries(topics).flatMap(([topic, { partitions, config }]) =>
    Array.from({ length: partitions }, (_, index) => `${topic}-${index}`).flatMap((partition) => {
      const brokers = cluster.partitions[partition]!.replicas.map((id) => ({
        name: `broker-${id}`,
        logDirectory: cluster.withId(id).logDirectoryOf(id),
      }));
      const isTiered = cluster.store !== undefined && TIERED_TOPICS.includes(topic);
      return checkPartition({ topic, config, isTiered }, partition, brokers);
    }),
  );
}
