import { CommandFailure, printRows, type Column } from '@milena/cli-runtime';
import { valueOrThrow, withCluster, type ClusterOptions } from '@milena/cli-runtime/kafka';
import { Producer } from '@milena/kafka-client';
import { success } from '@milena/model';
import { partitionOfKey, type Compression, type NewRecord, type RecordHeader } from '@milena/record-batch';
import { createLineEncoder, type EncoderOptions } from './line-encoder';
import { partitionCount } from './partition-count';
import { readLines } from './read-lines';
import { recordBytes, splitBySize } from './split-by-size';

const ACKS = { '0': 0, '1': 1, all: -1 } as const;
/** Well below the default `max.message.bytes`. A larger record is a batch of its own. */
const BATCH_BYTES_MAX = 64 * 1024;

export interface ProduceOptions extends ClusterOptions, EncoderOptions {
  /** Headers to add to every record, as `name:value`. */
  readonly header: readonly string[];
  readonly partition?: number;
  readonly acks: keyof typeof ACKS;
  readonly compression: Compression;
}

interface ProducedRow {
  readonly topic: string;
  readonly partition: number;
  readonly records: number;
  /** Offset of the first record; null with acks=0. */
  readonly firstOffset: number | null;
  readonly lastOffset: number | null;
}

const COLUMNS: readonly Column<ProducedRow>[] = [
  { heading: 'TOPIC', cell: ({ topic }) => topic },
  { heading: 'PARTITION', cell: ({ partition }) => partition },
  { heading: 'RECORDS', cell: ({ records }) => records },
  { heading: 'FIRST', cell: ({ firstOffset }) => firstOffset ?? '-' },
  { heading: 'LAST', cell: ({ lastOffset }) => lastOffset ?? '-' },
];

/**
 * `milena produce <topic>`: produces one record per line of standard input as it arrives, then prints the offsets per
 * partition.
 */
export async function produceLines(
  topic: string,
  options: ProduceOptions,
  input: AsyncIterable<Buffer>,
): Promise<void> {
  const headers = parsedHeaders(options.header);
  const encode = await createLineEncoder(topic, options);
  const produced = new Map<number, ProducedRow>();
  try {
    await withCluster(options, async ({ client }) => {
      const count = await partitionCount(client, topic, options.partition === undefined ? [] : [options.partition]);
      const producer = new Producer(client, { acks: ACKS[options.acks], compression: options.compression });
      let unkeyed = -1;
      for await (const lines of readLines(input)) {
        // Like Kafka's sticky partitioner: records without a key share a batch, and batches rotate over the partitions.
        unkeyed = nextAvailable(unkeyed, count, (partition) => client.metadata.hasLeader({ topic, partition }));
        const batches = new Map<number, NewRecord[]>();
        const encoded = await encode(lines);
        for (const keyAndValue of encoded.records) {
          const record = { ...keyAndValue, headers };
          const partition =
            options.partition ?? (record.key === undefined ? unkeyed : partitionOfKey(record.key, count));
          if (!batches.has(partition)) batches.set(partition, []);
          batches.get(partition)?.push(record);
        }
        const sending = [...batches].map(async ([partition, records]) => {
          for (const batch of splitBySize(records, BATCH_BYTES_MAX, recordBytes)) {
            const sent = await producer.send({ topic, partition }, batch);
            if (!sent.ok) return sent;
            note(produced, { topic, partition, records: batch.length }, sent.value);
          }
          return success(undefined);
        });
        for (const sent of await Promise.all(sending)) valueOrThrow(`topic ${topic}`, sent);
        if (encoded.failure !== undefined) throw encoded.failure;
      }
    });
  } finally {
    const rows = [...produced.values()].sort((left, right) => left.partition - right.partition);
    if (rows.length > 0) await printRows(options.output, rows, COLUMNS);
  }
}

/** Returns the next partition after `previous` that has a leader, or simply the next one if none has. */
function nextAvailable(previous: number, count: number, hasLeader: (partition: number) => boolean): number {
  for (let step = 1; step <= count; step += 1)
    if (hasLeader((previous + step) % count)) return (previous + step) % count;
  return (previous + 1) % count;
}

/** Adds an acknowledged batch to the row of its partition. `baseOffset` is -1 with acks=0. */
function note(
  produced: Map<number, ProducedRow>,
  batch: Pick<ProducedRow, 'topic' | 'partition' | 'records'>,
  baseOffset: number,
): void {
  const before = produced.get(batch.partition);
  produced.set(batch.partition, {
    ...batch,
    records: (before?.records ?? 0) + batch.records,
    firstOffset: baseOffset < 0 ? null : (before?.firstOffset ?? baseOffset),
    lastOffset: baseOffset < 0 ? null : baseOffset + batch.records - 1,
  });
}

function parsedHeaders(texts: readonly string[]): readonly RecordHeader[] {
  return texts.map((text) => {
    const split = text.indexOf(':');
    if (split < 1) throw new CommandFailure(2, `--header ${text}: must be name:value`);
    return { key: text.slice(0, split), value: Buffer.from(text.slice(split + 1)) };
  });
}
