import { NO_EPOCH } from '@milena/model';
import type { Consumer } from '@platformatic/kafka';
import { openGroupStream, type GroupStream } from './open-group-stream';
import type { RecordSink } from './record-sink';
import type { StartOffset } from './start-offset';

const COMMIT_INTERVAL_MS = 1_000;
const LATEST = -1n;
const SESSION_TIMEOUT_MS = 30_000;

/** Options for consuming as a member of a group. */
export interface ConsumeGroupOptions {
  readonly consumer: Consumer;
  readonly topics: readonly string[];
  /** Start position in partitions without a committed offset. */
  readonly start: StartOffset & { readonly from: 'start' | 'end' };
  /** Exit when the assigned partitions have been read up to the log end offsets seen at the start. */
  readonly exitAtEnd: boolean;
  readonly signal: AbortSignal;
}

interface Reached {
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
  readonly leaderEpoch: number;
}

/** The next offset to print and the committed offset, by partition. */
interface Progress {
  readonly reached: Map<string, Reached>;
  readonly committed: Map<string, bigint>;
}

/**
 * Prints the records of the assigned partitions and commits their offsets, until the sink is full, the end is reached
 * or the signal aborts. Throws the client's error if a fetch, a commit or a rejoin of the group fails.
 */
export async function consumeGroup(options: ConsumeGroupOptions, sink: RecordSink): Promise<void> {
  const { consumer, topics, start, exitAtEnd, signal } = options;
  const ends = exitAtEnd ? await consumer.listOffsets({ topics: [...topics], timestamp: LATEST }) : undefined;
  const progress: Progress = { reached: new Map(), committed: new Map() };
  const stream = await openGroupStream(consumer, {
    topics: [...topics],
    mode: 'committed',
    fallbackMode: start.from === 'start' ? 'earliest' : 'latest',
    autocommit: false,
    sessionTimeout: SESSION_TIMEOUT_MS,
  });
  const end = () => void stream.close().catch(() => undefined);
  let isPrinting = false;
  const endWhenRead = () => {
    if (ends !== undefined && isRead(stream, ends, progress, isPrinting)) end();
  };
  // The client has already retried a failed commit. It may have lost its membership, but would continue to fetch.
  const commit = () => commitReached(consumer, progress).catch((error: Error) => void stream.destroy(error));
  // The stream emits `offsets` when it has looked up the start offsets of a new assignment.
  if (start.from === 'end') stream.on('offsets', () => addStartOffsets(stream, progress));
  stream.on('offsets', endWhenRead);
  signal.addEventListener('abort', end, { once: true });
  const timer = setInterval(() => {
    void commit();
    endWhenRead();
  }, COMMIT_INTERVAL_MS);
  try {
    if (signal.aborted || sink.isFull) end();
    for await (const { topic, partition, offset, timestamp, key, value, headerEntries, leaderEpoch } of stream) {
      const at = Number(offset);
      const time = Number(timestamp);
      // The client library returns undefined for a null key or value.
      const nothing = { key: (key as Buffer | undefined) ?? null, value: (value as Buffer | undefined) ?? null };
      isPrinting = true;
      await sink.write({ topic, partition, offset: at, timestamp: time, ...nothing, headers: headerEntries });
      isPrinting = false;
      progress.reached.set(keyOf(topic, partition), { topic, partition, offset: offset + 1n, leaderEpoch });
      if (sink.isFull) break;
      if (offset + 1n >= (ends?.get(topic)?.[partition] ?? 0n)) endWhenRead();
    }
    await commitReached(consumer, progress);
  } catch (error) {
    // `commit` does not throw, so the caller gets the first error.
    await commit();
    throw error;
  } finally {
    clearInterval(timer);
    signal.removeEventListener('abort', end);
    await stream.close().catch(() => undefined);
  }
}

/** The key of a partition in `Progress`, and in the offset maps of the client's stream. */
function keyOf(topic: string, partition: number): string {
  return `${topic}:${partition}`;
}

/**
 * Adds the start offsets of newly assigned partitions to the next commit. Without a committed offset, the next owner of
 * a partition would start at its new end, and skip the records that were produced meanwhile.
 */
function addStartOffsets(stream: GroupStream, { reached }: Progress): void {
  for (const { topic, partitions } of stream.consumer.assignments ?? []) {
    for (const partition of partitions) {
      const key = keyOf(topic, partition);
      const offset = stream.offsetsCommitted.get(key);
      if (offset !== undefined && !reached.has(key))
        reached.set(key, { topic, partition, offset, leaderEpoch: NO_EPOCH });
    }
  }
}

/** Commits the uncommitted offsets of printed records, for the partitions that are still assigned. */
async function commitReached(consumer: Consumer, { reached, committed }: Progress): Promise<void> {
  const due = [...reached].filter(([key, { topic, partition, offset }]) => {
    const isMine = consumer.assignments?.some((each) => each.topic === topic && each.partitions.includes(partition));
    return isMine === true && committed.get(key) !== offset;
  });
  if (due.length === 0) return;
  await consumer.commit({ offsets: due.map(([, each]) => each) });
  for (const [key, { offset }] of due) committed.set(key, offset);
}

/** Whether every partition that is assigned to this member has been printed up to `ends`. */
function isRead(
  stream: GroupStream,
  ends: ReadonlyMap<string, readonly bigint[]>,
  { reached }: Progress,
  isPrinting: boolean,
): boolean {
  // A partition may end with transaction markers or aborted records, which only the fetch position passes. That
  // position counts only when all fetched records have been printed.
  const isDrained = !isPrinting && stream.readableLength === 0;
  return (stream.consumer.assignments ?? []).every(({ topic, partitions }) =>
    partitions.every((partition) => {
      const key = keyOf(topic, partition);
      // The stream has no start offset between a rebalance and the lookup of the committed offsets.
      const start = stream.offsetsCommitted.get(key);
      if (start === undefined) return false;
      const next = isDrained ? stream.offsetsToFetch.get(key) : reached.get(key)?.offset;
      return (next ?? start) >= (ends.get(topic)?.[partition] ?? 0n);
    }),
  );
}
