import { partitionName } from '@milena/admin-api';
import type { Plain } from '@milena/cluster-protocol';
import { failure, NO_NODE, success, type Failure, type Result } from '@milena/model';
import type { LogRange } from '@milena/proto/broker/broker_records';
import type { BatchScanner, CallerDecoder, Scan } from './batch-scanner';
import { nextBatches } from './read-options';
import { isUnavailable, logRanges, type LeaderRequest, type PartitionResult, type TopicLeaders } from './topic-leaders';

/** Reads the partitions of a topic for one page, and records which of them were unavailable. */
export class PartitionReader {
  /** The errors of the partitions that the page has skipped. */
  readonly skipped = new Map<number, Failure>();

  constructor(
    private readonly leaders: TopicLeaders,
    private readonly scanner: BatchScanner,
    private readonly decoder: CallerDecoder,
    private readonly readCommitted: boolean,
  ) {}

  /** Looks up the readable offsets of partitions, and the offset of `timestamp` if it is set. */
  ranges(partitions: readonly number[], timestamp?: number): Promise<Map<number, Result<Plain<LogRange>>>> {
    return this.#send(partitions, logRanges(this.readCommitted, timestamp));
  }

  /** Looks up the readable offsets of one partition. */
  async range(partition: number): Promise<Result<Plain<LogRange>>> {
    return onlyResult(await this.ranges([partition]));
  }

  /**
   * Reads from the leader once, and returns the next offset, which is higher than `scan.from`. Fails with
   * OFFSET_OUT_OF_RANGE if retention has deleted that offset, or an unclean leader election has truncated it.
   */
  async read(scan: Omit<Scan, 'topic' | 'decoder'>, maxBytes?: number): Promise<Result<number>> {
    const { partition, from, upTo } = scan;
    const at = { topic: this.leaders.topic.name, partition };
    const request = nextBatches(this.readCommitted, () => from, maxBytes);
    const stored = onlyResult(await this.#send([partition], request));
    if (!stored.ok) return stored;
    if (stored.value.batches.length > 0)
      return this.scanner.scan(stored.value, { ...scan, ...at, decoder: this.decoder });
    // Compaction has removed the remaining offsets, unless a new leader's high watermark is still behind.
    if (stored.value.end >= upTo) return success(upTo);
    return failure('OFFSET_NOT_AVAILABLE', `the leader of ${partitionName(at)} has not committed offset ${from} yet`);
  }

  /** Skips a partition if `error` means that it is unavailable. Returns false for any other error. */
  trySkip(partition: number, error: Failure): boolean {
    const isSkipped = isUnavailable(error) && this.leaders.current().ok;
    if (isSkipped) this.skipped.set(partition, error);
    return isSkipped;
  }

  /** Waits for a leader change, but not for an offline partition, which would delay the records of all others. */
  async #send<Request, Value extends PartitionResult>(
    partitions: readonly number[],
    request: LeaderRequest<Request, Value>,
  ): Promise<Map<number, Result<Value>>> {
    const topic = this.leaders.current();
    if (!topic.ok) return new Map(partitions.map((partition) => [partition, topic]));
    const offline = new Set(this.leaders.byLeader(partitions).get(NO_NODE));
    const online = partitions.filter((partition) => !offline.has(partition));
    const failed = await this.leaders.send([...offline], request);
    return new Map([...failed, ...(await this.leaders.sendWithRetries(online, request))]);
  }
}

function onlyResult<Value>(results: ReadonlyMap<number, Result<Value>>): Result<Value> {
  const [result] = results.values();
  if (result === undefined) throw new Error('a request for one partition has no result');
  return result;
}
