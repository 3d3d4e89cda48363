// Expensive requests that a schema does not reveal: the cost is in one number, one pattern or opaque bytes.
import { gzipSync } from 'node:zlib';
import { recordBatch } from '../differential/kafka-protocol/record-batch.ts';
import type { FieldValues, ExistingTopic } from './largest-requests.ts';
import { CHANGES_MAX } from './valid-values.ts';

const GZIP = 1;
/** What a batch may decompress to by default, and the default `max.message.bytes`, each less a margin. */
const DECOMPRESSED_BYTES = 63 * 2 ** 20;
const BATCH_BYTES = 1_000_000;

/** Writes a non-negative zigzag varint and returns the position after it. */
function writeVarint(bytes: Buffer, start: number, number: number) {
  let at = start;
  let rest = number * 2;
  for (; rest > 0x7f; rest >>>= 7) bytes[at++] = (rest & 0x7f) | 0x80;
  bytes[at] = rest;
  return at + 1;
}

/** A batch of as many records without key and value as fit into `bytesMax`. */
function tinyRecords(bytesMax: number, header = {}) {
  const bytes = Buffer.alloc(bytesMax);
  let at = 0;
  let count = 0;
  for (; at + 10 < bytesMax; count += 1) {
    const end = writeVarint(bytes, at + 3, count) + 3;
    bytes.fill(1, end - 3, end - 1);
    writeVarint(bytes, at, end - at - 1);
    at = end;
  }
  return recordBatch([], { ...header, count, lastOffsetDelta: count - 1, compress: () => bytes.subarray(0, at) });
}

/** A gzip batch of one record that consists of empty headers, which compress to almost nothing. */
function emptyHeaders(decompressedBytes: number) {
  const count = Math.floor(decompressedBytes / 2);
  const start = Buffer.from([0, 0, 0, 1, 1, 0, 0, 0, 0, 0]);
  const fields = start.subarray(0, writeVarint(start, 5, count));
  const length = Buffer.alloc(5);
  const prefix = length.subarray(0, writeVarint(length, 0, fields.length + 2 * count));
  const compress = () => gzipSync(Buffer.concat([prefix, fields, Buffer.alloc(2 * count)]), { level: 1 });
  return recordBatch(['x'], { attributes: GZIP, compress });
}

const numbers = (length: number) => Array.from({ length }, (_, index) => index);

const misconfigured = (index: number) => ({
  name: `new-${index}`,
  numPartitions: 1,
  replicationFactor: 1,
  assignments: [],
  configs: [{ name: 'message.timestamp.befor.max.ms', value: '1' }],
});

const nestedRepeats = `(?:(?:(?:${'.?'.repeat(300)}){10}){10}){10}`;
/** The pattern of the security review, and the most expensive ones within the size limit. */
const patterns = {
  'nested repeats': nestedRepeats,
  'largest pattern': `.*a${'.?'.repeat(3990)}`,
  'Unicode classes': '[\\pL\\pN]'.repeat(90),
  'case folding': `(?i)${'[B-\\x{1E942}]'.repeat(3)}`,
};

/** By API: `values` replace those of a request with one element in each array. */
export function specialRequests(
  existing: ExistingTopic,
): Record<string, { title: string; values: () => FieldValues }[]> {
  const produceValues = (count: number, records: () => Buffer) => () => ({
    topicData: [{ ...existing, partitionData: new Array<object>(count).fill({ index: 0, records: records() }) }],
  });
  const withPatterns = (field: string) =>
    Object.entries(patterns).map(([title, pattern]) => ({ title, values: () => ({ [field]: pattern }) }));
  const skewed = (field: string) => [
    { ...existing, [field]: numbers(25_000) },
    ...new Array<object>(15_000).fill({ ...existing, [field]: [0] }),
  ];
  const streamsTopic = { name: 'repartition', partitions: 2 ** 31 - 1, replicationFactor: 1, topicConfigs: [] };
  return {
    Produce: [
      { title: '50 batches of 1 MB of empty records', values: produceValues(50, () => tinyRecords(BATCH_BYTES)) },
      {
        title: '1 MB of records with invalid timestamps, 20 times',
        values: produceValues(20, () => tinyRecords(BATCH_BYTES, { firstTimestamp: 2 ** 52 })),
      },
      { title: '500 batches that decompress to 127 KiB', values: produceValues(500, () => emptyHeaders(127 * 1024)) },
      {
        title: 'a batch that decompresses to 63 MiB',
        values: produceValues(1, () => emptyHeaders(DECOMPRESSED_BYTES)),
      },
    ],
    ListTransactions: withPatterns('transactionalIdPattern'),
    ConsumerGroupHeartbeat: [
      ...withPatterns('subscribedTopicRegex'),
      {
        title: 'a topic with 25,000 partitions, then 15,000 times with one',
        values: () => ({ topicPartitions: skewed('partitions') }),
      },
    ],
    OffsetFetch: [
      {
        title: 'a topic with 25,000 partitions, then 15,000 times with one',
        values: () => ({ topics: skewed('partitionIndexes') }),
      },
    ],
    DescribeConfigs: [
      {
        title: '2,000 groups with all their configs',
        values: () => ({
          resources: numbers(2000).map((index) => ({
            resourceType: 32,
            resourceName: `${index}`,
            configurationKeys: null,
          })),
        }),
      },
    ],
    StreamsGroupHeartbeat: [
      {
        title: 'a repartition topic of 2^31 partitions',
        values: () => ({ repartitionSourceTopics: [streamsTopic], repartitionSinkTopics: [streamsTopic.name] }),
      },
    ],
    CreateTopics: [
      { title: '2,000 topics with a misspelt config', values: () => ({ topics: numbers(2000).map(misconfigured) }) },
      ...[CHANGES_MAX, 2 ** 31 - 1].map((numPartitions) => ({
        title: `a topic of ${numPartitions.toLocaleString('en')} partitions`,
        values: () => ({ numPartitions }),
      })),
    ],
    CreatePartitions: [{ title: '2^31 partitions', values: () => ({ count: 2 ** 31 - 1 }) }],
    Metadata: [{ title: 'all topics', values: () => ({ topics: null }) }],
  };
}
