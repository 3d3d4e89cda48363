// Replays the rounds of one workload against one cluster.
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from '../../conformance/harness/process.ts';
import { encodeBatches } from './batches.ts';
import type { Client } from './clusters.ts';
import { createConsumer, type LedPartitions, type OffsetRange } from './consumer.ts';
import { prepareTimestamps, prepareTransactions } from './prepared-logs.ts';
import { createProducer, initProducer, type ProduceOptions } from './producer.ts';
import { createAssignedTopic } from './topic.ts';
import { PRODUCERS, type Workload } from './workloads.ts';

/** A topic is replaced at this size, so that minutes of warm-up fill neither the disk nor the page cache. */
const TOPIC_BYTES_MAX = 600e6;
/** Time for a broker to remove the files of a deleted topic. */
const REMOVAL_MS = 400;
const SEGMENT_MS = 3_600_000;

const producerCount = ({ measuresLatency }: Workload) => (measuresLatency ? 1 : PRODUCERS);

/** Creates a topic with its clients. `write` and `read` resolve when they have checked all responses. */
async function openTopic(client: Client, name: string, workload: Workload, batches: Buffer[]) {
  const { partitions, brokers, recordsPerBatch } = workload;
  const configs = { 'min.insync.replicas': `${Math.min(2, brokers)}`, 'segment.ms': `${SEGMENT_MS}` };
  const topic = await createAssignedTopic(client, { name, partitions, brokers, configs });
  const endOffsets = Array<number>(partitions).fill(0);
  const toEachLeader = <Created>(create: (led: LedPartitions) => Created) =>
    Promise.all(
      topic.leaders.map(async (leader) => {
        const connection = await client.connect(leader.endpoint);
        return create({ connection, topicId: topic.topicId, partitions: leader.partitions });
      }),
    );
  const producers: ReturnType<typeof createProducer>[] = [];
  for (let count = 0; count < producerCount(workload); count += 1) {
    const identity = await initProducer(client);
    producers.push(
      ...(await toEachLeader((led) => createProducer({ ...led, identity, batches, workload, endOffsets }))),
    );
  }
  const consumers: ReturnType<typeof createConsumer>[] = [];
  for (let count = 0; count < (workload.catchUps ? 1 : workload.consumers); count += 1)
    consumers.push(...(await toEachLeader((led) => createConsumer(led))));
  const read = (range: OffsetRange) => Promise.all(consumers.map((consume) => consume(range)));
  let endOffset = 0;

  /** Returns the range of offsets that it has written to each partition. */
  async function write(options: ProduceOptions) {
    const range = { from: endOffset, to: (endOffset += producerCount(workload) * options.passes * recordsPerBatch) };
    const writes = producers.map((produce, index) => produce({ ...options, phase: index / producers.length }));
    await Promise.all([...writes, ...(workload.consumers > 0 ? [read(range)] : [])]);
    // A broker acknowledges a duplicate without appending it.
    const isComplete = endOffsets.every((offset) => offset === endOffset);
    expect(isComplete, `topic ${name} does not end at offset ${endOffset} in all partitions`);
    return range;
  }
  return { ...topic, write, read };
}

export interface Replay {
  /** Uncompressed record values that a round produces, or that it reads or searches. */
  valueBytes: number;
  /** What a round adds to the logs of all replicas. */
  storedBytes: number;
  /**
   * Does the work that is not to be measured, and returns the function that replays one round. A warm-up ignores the
   * workload's rate.
   */
  prepare: (options?: { isWarmUp?: boolean }) => Promise<() => Promise<unknown>>;
  /** The latencies of the last round's requests, if the workload measures them. */
  latenciesMs: number[] | undefined;
  /** Throws if the cluster did less than the round required. */
  verify: () => Promise<void>;
}

async function replayOfPreparedLog(client: Client, workload: Workload): Promise<Replay> {
  const { batches, valueBytes } = await encodeBatches(workload);
  const prepare = workload.isTransactional ? prepareTransactions : prepareTimestamps;
  const { batchCount, read } = await prepare(client, workload, batches);
  return {
    valueBytes: batchCount * valueBytes,
    storedBytes: 0,
    latenciesMs: undefined,
    prepare: () => Promise.resolve(read),
    // A round checks its responses itself.
    verify: () => Promise.resolve(),
  };
}

export async function createReplay(client: Client, workload: Workload): Promise<Replay> {
  if (workload.isTransactional || workload.searches) return replayOfPreparedLog(client, workload);
  const { name, passes, partitions, brokers, catchUps, batchesPerRequest, batchesPerSecond = Infinity } = workload;
  const { batches, valueBytes } = await encodeBatches(workload);
  const batchCount = producerCount(workload) * passes * partitions;
  const storedBytes = catchUps ? 0 : batchCount * batches[0]!.length * Math.min(3, brokers);
  let topic: Awaited<ReturnType<typeof openTopic>> | undefined;
  let topics = 0;
  let topicBytes = 0;
  let oldRecords: OffsetRange | undefined;
  const latenciesMs: Replay['latenciesMs'] = workload.measuresLatency ? [] : undefined;

  async function replaceTopic() {
    if (topic !== undefined) {
      await topic.remove();
      client.closeConnections();
      await delay(REMOVAL_MS);
    }
    topic = await openTopic(client, `${name}-${(topics += 1)}`, workload, batches);
    topicBytes = 0;
    if (catchUps) oldRecords = await topic.write({ passes, ageMs: 2 * SEGMENT_MS });
    // This write opens the files of a new topic. After old records it rolls the segments, so that Milena no longer
    // assumes those records to be in the page cache.
    await topic.write({ passes: 1 });
  }
  const intervalMs = (1000 * producerCount(workload) * batchesPerRequest) / batchesPerSecond;
  async function catchUp() {
    for (let count = 0; count < Number(catchUps); count += 1) await topic!.read(oldRecords!);
  }
  return {
    valueBytes: batchCount * valueBytes * (catchUps ?? 1),
    storedBytes,
    latenciesMs,
    async prepare({ isWarmUp = false } = {}) {
      if (topic === undefined || topicBytes > TOPIC_BYTES_MAX) await replaceTopic();
      topicBytes += storedBytes;
      latenciesMs?.splice(0);
      return catchUps ? catchUp : () => topic!.write({ passes, intervalMs: isWarmUp ? 0 : intervalMs, latenciesMs });
    },
    verify: () => topic!.expectFullIsr(),
  };
}
