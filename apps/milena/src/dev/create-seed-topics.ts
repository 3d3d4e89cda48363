import { CommandFailure } from '@milena/cli-runtime';
import { partitionEnds, throwOnError, valueOrThrow, withCluster, type ClusterClient } from '@milena/cli-runtime/kafka';
import { Producer } from '@milena/kafka-client';
import { createTopics, metadata } from '@milena/kafka-protocol';
import { errorName } from '@milena/model';
import type { NewRecord } from '@milena/record-batch';
import { partitionOfMessage, type SeedTopic } from '@milena/seed';
import { printWarnings } from '../commands/print-warnings';
import { recordBytes, splitBySize } from '../commands/records/split-by-size';
import { until, type WaitLimits } from './until';

const REQUEST_TIMEOUT_MS = 15_000;
/** The default `batch.size` of a Kafka producer. */
const BATCH_BYTES_MAX = 16 * 1024;

/** The cluster in which to create topics. */
export interface SeedTarget {
  readonly bootstrapServer: string;
  readonly commandConfig: string | undefined;
  /** Whether more brokers may still register, so that a replication factor that is too high is retried. */
  readonly expectsBrokers: boolean;
}

/**
 * Creates the topics that do not exist, and writes the records that `unwrittenBatches` selects. A restart therefore
 * repeats no record, and completes a start that was interrupted. Throws a CommandFailure.
 */
export async function createSeedTopics(
  topics: readonly SeedTopic[],
  target: SeedTarget,
  limits: WaitLimits,
): Promise<void> {
  if (topics.length === 0) return;
  await withCluster(target, async (cluster) => {
    await until('enough brokers for the replication factors of the initial topics', limits, async () => {
      const body = { topics: topics.map((topic) => ({ ...topic, assignments: [] })), timeoutMs: REQUEST_TIMEOUT_MS };
      const response = await cluster.any.request(createTopics, body, { timeoutMs: 2 * REQUEST_TIMEOUT_MS });
      for (const { name, errorCode, errorMessage } of response.topics) {
        if (errorName(errorCode) === 'INVALID_REPLICATION_FACTOR' && target.expectsBrokers) return undefined;
        if (errorName(errorCode) !== 'TOPIC_ALREADY_EXISTS') throwOnError(`topic ${name}`, errorCode, errorMessage);
      }
      return true;
    });
    const counts = await until('the leaders of the initial topics', limits, () => partitionCounts(cluster, topics));
    for (const topic of topics.filter(({ messages }) => messages.length > 0)) {
      const count = counts.get(topic.name) ?? 0;
      const ends = await until(`the end offsets of topic ${topic.name}`, limits, async () => {
        const found = (await partitionEnds(cluster, [topic.name])).get(topic.name);
        return found?.size === count ? found : undefined;
      });
      await writeRecords(cluster, topic, ends);
    }
  });
}

/** Resolves to undefined until every partition has a leader. */
async function partitionCounts(cluster: ClusterClient, wanted: readonly SeedTopic[]) {
  const body = { topics: wanted.map(({ name }) => ({ name })), allowAutoTopicCreation: false };
  const { topics } = await cluster.any.request(metadata, body);
  const isReady = topics.every(
    ({ errorCode, partitions }) => errorCode === 0 && partitions.every(({ leaderId }) => leaderId >= 0),
  );
  return isReady ? new Map(topics.map(({ name, partitions }) => [name, partitions.length])) : undefined;
}

async function writeRecords(
  { client }: ClusterClient,
  { name: topic, messages }: SeedTopic,
  ends: ReadonlyMap<number, number>,
): Promise<void> {
  const records = Array.from({ length: ends.size }, (): NewRecord[] => []);
  try {
    for (const message of messages) records[partitionOfMessage(message, ends.size)]?.push(message.record);
  } catch (cause) {
    throw new CommandFailure(2, `a message of topic ${topic}: ${(cause as Error).message}`, { cause });
  }
  const producer = new Producer(client, { acks: -1, compression: 'none' });
  for (const [partition, own] of records.entries()) {
    const batches = unwrittenBatches(own, ends.get(partition) ?? 0);
    if (batches === undefined)
      printWarnings([`partition ${partition} of ${topic} has other records, so it does not get those of the seed`]);
    for (const batch of batches ?? []) valueOrThrow(`topic ${topic}`, await producer.send({ topic, partition }, batch));
  }
}

/**
 * Returns the batches of a partition's seed that follow its log end offset. Returns undefined if the log ends inside a
 * batch: a batch is written atomically, so a client or an earlier seed has written to the partition.
 */
export function unwrittenBatches(records: readonly NewRecord[], endOffset: number): readonly NewRecord[][] | undefined {
  const batches = [...splitBySize(records, BATCH_BYTES_MAX, recordBytes)];
  let offset = 0;
  for (const [index, batch] of batches.entries()) {
    if (offset === endOffset) return batches.slice(index);
    offset += batch.length;
  }
  return endOffset >= offset ? [] : undefined;
}
