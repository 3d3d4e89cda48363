import { setTimeout as delay } from 'node:timers/promises';
import { CommandFailure } from '@milena/cli-runtime';
import type { Consumer } from '@platformatic/kafka';
import { batchRecords, offsetAfter } from './batch-records';
import type { RecordSink } from './record-sink';
import { firstOffset, type StartOffset } from './start-offset';

/** Maximum fetch wait. It also bounds the time to react to a signal or a leader change. */
const FETCH_WAIT_MS = 250;
const FETCH_BYTES_MAX = 8 * 1024 * 1024;
const PARTITION_BYTES_MAX = 1024 * 1024;
const NO_LEADER_PAUSE_MS = 100;
const EARLIEST = -2n;
const LATEST = -1n;

/** Options for consuming without a group. */
export interface ConsumePartitionsOptions {
  readonly topics: readonly string[];
  /** Partitions to read; empty means all. */
  readonly partitions: readonly number[];
  readonly start: StartOffset;
  /** Exit at the log end offsets seen at the start. */
  readonly exitAtEnd: boolean;
  readonly signal: AbortSignal;
}

type FetchResult = Awaited<ReturnType<Consumer['fetch']>>;

interface Position {
  readonly topic: string;
  readonly partition: number;
  readonly end: number;
  next: number;
}

/**
 * Returns a function that prints the partitions' records until the sink is full, the end is reached or the signal
 * aborts. If a call fails, the next call continues after the last printed record.
 */
export function partitionsReader(
  options: ConsumePartitionsOptions,
  sink: RecordSink,
): (consumer: Consumer) => Promise<void> {
  let positions: readonly Position[] | undefined;
  return async (consumer) => {
    // Tracking the topics makes the client find their leaders without joining a group.
    consumer.topics.trackAll(...options.topics);
    positions ??= await firstPositions(consumer, options);
    await printFrom(positions, consumer, options, sink);
  };
}

async function printFrom(
  positions: readonly Position[],
  consumer: Consumer,
  { topics, exitAtEnd, signal }: ConsumePartitionsOptions,
  sink: RecordSink,
): Promise<void> {
  while (!signal.aborted && !sink.isFull) {
    const wanted = positions.filter(({ next, end }) => !exitAtEnd || next < end);
    if (wanted.length === 0) return;
    const { topics: known } = await consumer.metadata({ topics: [...topics] });
    const leaderOf = ({ topic, partition }: Position) => known.get(topic)?.partitions[partition]?.leader ?? -1;
    const leaders = [...new Set(wanted.map(leaderOf))].filter((leader) => leader >= 0);
    if (leaders.length === 0) await delay(NO_LEADER_PAUSE_MS);
    const responses = await Promise.all(
      leaders.map((leader) => {
        const led = wanted.filter((position) => leaderOf(position) === leader);
        return consumer.fetch(fetchOptions(leader, led, (topic) => known.get(topic)?.id ?? ''));
      }),
    );
    const topicOf = new Map([...known].map(([name, { id }]) => [id, name]));
    for (const response of responses) await printFetchResult(response, topicOf, { wanted, exitAtEnd }, sink);
  }
}

async function firstPositions(
  consumer: Consumer,
  { topics, partitions, start }: ConsumePartitionsOptions,
): Promise<readonly Position[]> {
  const { topics: known } = await consumer.metadata({ topics: [...topics] });
  for (const topic of topics) {
    const count = known.get(topic)?.partitionsCount ?? 0;
    const missing = partitions.find((partition) => partition >= count);
    if (missing !== undefined)
      throw new CommandFailure(3, `topic ${topic}: has no partition ${missing}, only 0 to ${count - 1}`);
  }
  const chosen =
    partitions.length === 0 ? {} : { partitions: Object.fromEntries(topics.map((topic) => [topic, [...partitions]])) };
  const offsetsAt = (timestamp: bigint) => consumer.listOffsets({ topics: [...topics], timestamp, ...chosen });
  // The end is looked up first, so that a record that arrives between the two lookups is not skipped.
  const ends = await offsetsAt(LATEST);
  const starts = await offsetsAt(start.from === 'time' ? BigInt(start.timestampMs) : EARLIEST);
  return topics.flatMap((topic) =>
    Array.from(ends.get(topic) ?? [], (end: bigint | undefined, partition) => {
      if (end === undefined) return [];
      const logEnd = Number(end);
      const next = firstOffset(start, Number(starts.get(topic)?.[partition] ?? 0n), logEnd);
      return [{ topic, partition, end: logEnd, next }];
    }).flat(),
  );
}

function fetchOptions(
  node: number,
  positions: readonly Position[],
  topicId: (topic: string) => string,
): Parameters<Consumer['fetch']>[0] {
  const topics = [...new Set(positions.map(({ topic }) => topic))].map((topic) => ({
    topicId: topicId(topic),
    partitions: positions
      .filter((position) => position.topic === topic)
      .map(({ partition, next }) => ({
        partition,
        fetchOffset: BigInt(next),
        currentLeaderEpoch: -1,
        lastFetchedEpoch: -1,
        partitionMaxBytes: PARTITION_BYTES_MAX,
      })),
  }));
  return { node, topics, minBytes: 1, maxBytes: FETCH_BYTES_MAX, maxWaitTime: FETCH_WAIT_MS };
}

async function printFetchResult(
  { responses }: FetchResult,
  topicOf: ReadonlyMap<string, string>,
  { wanted, exitAtEnd }: { readonly wanted: readonly Position[]; readonly exitAtEnd: boolean },
  sink: RecordSink,
): Promise<void> {
  for (const { topicId, partitions } of responses) {
    for (const { partitionIndex, records } of partitions) {
      const position = wanted.find(
        ({ topic, partition }) => topic === topicOf.get(topicId) && partition === partitionIndex,
      );
      if (position === undefined) continue;
      for (const batch of records ?? []) {
        const place = { ...position, from: position.next };
        for (const record of batchRecords(batch, place)) {
          if (sink.isFull || (exitAtEnd && record.offset >= position.end)) return;
          await sink.write(record);
        }
        position.next = Math.max(position.next, offsetAfter(batch));
      }
    }
  }
}
