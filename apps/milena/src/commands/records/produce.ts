import { CommandFailure, printRows, type Column } from '@milena/cli-runtime';
import { bootstrapEndpoints, recordClientSecurity, type ClusterOptions } from '@milena/cli-runtime/kafka';
import type { MessageToProduce, Producer } from '@platformatic/kafka';
import { closeLostConnections } from './close-lost-connections';
import { readLines } from './read-lines';
import { recordClientFailure } from './record-client-failure';

/** Number of retries, one second apart, before a batch fails. */
const RETRIES = 5;
const ACKS = { '0': 0, '1': 1, all: -1 } as const;

/** Compression codec of produced batches. */
export type Compression = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

export interface ProduceOptions extends ClusterOptions {
  /** Separator between the key and the value in each line. */
  readonly keySeparator?: string;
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

type Message = MessageToProduce<Buffer, Buffer, Buffer, Buffer>;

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
  const { Producer: RecordProducer, compatibilityPartitioner } = await import('@platformatic/kafka');
  const producer = closeLostConnections(
    new RecordProducer({
      clientId: 'milena-cli',
      bootstrapBrokers: bootstrapEndpoints(options.bootstrapServer),
      ...recordClientSecurity(options),
      // Idempotence prevents duplicates on retry, and requires acks=all.
      idempotent: options.acks === 'all',
      retries: RETRIES,
      acks: ACKS[options.acks],
      compression: options.compression,
    }),
  );
  const produced = new Map<number, ProducedRow>();
  try {
    const count = await partitionCount(producer, topic, options.partition);
    let turn = 0;
    for await (const lines of readLines(input)) {
      // Like Kafka's sticky partitioner: records without a key share a batch, and batches rotate over the partitions.
      const unkeyed = turn++ % count;
      const messages = lines.map((line): Message => {
        const { key, value } = keyAndValue(line, options.keySeparator);
        const byKey = key === undefined ? unkeyed : compatibilityPartitioner({ topic }, key);
        return { topic, ...(key && { key }), value, headers, partition: options.partition ?? byKey % count };
      });
      const { offsets = [] } = await producer.send({ messages });
      note(produced, topic, messages, new Map(offsets.map(({ partition, offset }) => [partition, Number(offset)])));
    }
  } catch (error) {
    throw recordClientFailure(`topic ${topic}`, error);
  } finally {
    await producer.close().catch(() => undefined);
    const rows = [...produced.values()].sort((left, right) => left.partition - right.partition);
    if (rows.length > 0) await printRows(options.output, rows, COLUMNS);
  }
}

async function partitionCount(producer: Producer, topic: string, chosen: number | undefined): Promise<number> {
  const { topics } = await producer.metadata({ topics: [topic] });
  const count = topics.get(topic)?.partitionsCount ?? 0;
  if (count === 0) throw new CommandFailure(1, `topic ${topic}: has no partitions yet; try again`);
  if (chosen !== undefined && chosen >= count)
    throw new CommandFailure(3, `topic ${topic}: has no partition ${chosen}, only 0 to ${count - 1}`);
  return count;
}

function note(
  produced: Map<number, ProducedRow>,
  topic: string,
  messages: readonly Message[],
  baseOffsets: ReadonlyMap<number, number>,
): void {
  const counts = new Map<number, number>();
  for (const { partition = 0 } of messages) counts.set(partition, (counts.get(partition) ?? 0) + 1);
  for (const [partition, count] of counts) {
    const before = produced.get(partition);
    const base = baseOffsets.get(partition) ?? null;
    produced.set(partition, {
      topic,
      partition,
      records: (before?.records ?? 0) + count,
      firstOffset: before === undefined ? base : before.firstOffset,
      lastOffset: base === null ? null : base + count - 1,
    });
  }
}

function keyAndValue(line: Buffer, separator: string | undefined): { readonly key?: Buffer; readonly value: Buffer } {
  const split = separator === undefined ? -1 : line.indexOf(separator);
  if (separator === undefined || split < 0) return { value: line };
  return { key: line.subarray(0, split), value: line.subarray(split + Buffer.byteLength(separator)) };
}

function parsedHeaders(texts: readonly string[]): Map<Buffer, Buffer> {
  const pairs = texts.map((text) => {
    const split = text.indexOf(':');
    if (split < 1) throw new CommandFailure(2, `--header ${text}: must be name:value`);
    return [Buffer.from(text.slice(0, split)), Buffer.from(text.slice(split + 1))] as const;
  });
  return new Map(pairs);
}
