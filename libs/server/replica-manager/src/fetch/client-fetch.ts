import type { MetadataImage } from '@milena/metadata';
import { NO_EPOCH } from '@milena/model';
import type { Clock } from '@milena/platform';
import type { BrokerTraffic } from '../traffic/broker-traffic';
import { DiskFetch } from './disk-fetch';
import type { ConsumerLocation, FetchEntry, FetchOutcome, FetchRequest } from './fetch-request';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Isolation } from '../replica/isolation';
import type { Purgatory } from '../purgatory/purgatory';
import type { Partition } from '../partition/partition';
import { preferredReadReplica } from './preferred-read-replica';
import { failedFetch, readForClient } from './read-for-client';
import type { RemoteReads } from '../tiering/remote-reads';

/**
 * Maximum record bytes per response that are read eagerly. The rest is read while the response is sent, so that a slow
 * consumer holds little memory.
 */
const READ_NOW_BYTES_MAX = 64 * 1024;

export interface ClientFetchContext {
  readonly hosted: HostedPartitions;
  /** Delayed consumer fetches, by isolation level. */
  readonly parked: Readonly<Record<Isolation, Purgatory>>;
  readonly traffic: BrokerTraffic;
  readonly clock: Clock;
  readonly image: () => MetadataImage;
  /** Whether leaders send consumers to a follower in their rack (`replica.selector.class`). */
  readonly isRackAware: boolean;
  readonly remoteReads: RemoteReads | undefined;
}

/**
 * Handles a consumer fetch: responds at once if there are `minBytes` or an error, else delays it. Calls `respond` once.
 * Downloads from the object store run beside the fetch, so they delay no records of other partitions.
 */
export function clientFetch(
  context: ClientFetchContext,
  request: FetchRequest,
  respond: (outcomes: readonly FetchOutcome[]) => void,
): void {
  const response = (outcomes: readonly FetchOutcome[]): void => {
    countOutcomes(context, outcomes);
    respond(outcomes);
  };
  readWithDisk(context, request, (first) => {
    const waitMs = waitMsOf(context, request, first);
    if (waitMs === 0) return response(first.outcomes);
    const wait = { missingBytes: Math.max(1, request.minBytes - first.bytes), waitMs };
    const resume = (): void => {
      request.onResumed?.();
      readWithDisk(context, request, ({ outcomes }) => response(outcomes));
    };
    const parked = context.parked[request.isolation];
    if (first.missed === 0) return void parked.park(first.partitions, wait, resume);
    const watches = first.outcomes.map(({ remoteMiss }) => remoteMiss?.watch(() => delayed.forceComplete()));
    const delayed = parked.park(first.partitions, wait, () => {
      for (const watch of watches) watch?.cancel();
      resume();
    });
  });
}

/** Returns for how long a fetch may be delayed after its first read. */
function waitMsOf({ remoteReads }: ClientFetchContext, request: FetchRequest, first: ReadAll): number {
  const { entries, minBytes, maxWaitMs } = request;
  const { bytes, missed, isDecided } = first;
  if (isDecided || entries.length === 0 || bytes >= (missed === 0 ? minBytes : Math.max(1, minBytes))) return 0;
  if (missed === 0 || remoteReads === undefined) return maxWaitMs;
  // Kafka waits for remote records whatever the client's limit is. Here, that limit still holds for local partitions.
  return missed === entries.length ? remoteReads.fetchWaitMs() : Math.min(maxWaitMs, remoteReads.fetchWaitMs());
}

/** Reads all partitions of a fetch. Calls `done` at once if they are all read at the tail of their logs. */
function readWithDisk(context: ClientFetchContext, request: FetchRequest, done: (read: ReadAll) => void): void {
  const disk = new DiskFetch();
  const tails = readAll(context, request, disk);
  if (!disk.isNeeded) return done(tails);
  // Leadership and offsets may change during the disk reads, so the second pass checks every partition again.
  void disk.load(request, context.clock).then(() => {
    done(readAll(context, request, disk));
  });
}

function countOutcomes({ hosted, traffic }: ClientFetchContext, outcomes: readonly FetchOutcome[]): void {
  for (const { topicPartition, topicId, error, records } of outcomes) {
    const { topic } = topicPartition;
    if (error === 'NONE') traffic.fetched(topic, records.length);
    else traffic.fetchFailed(hosted.find(topicPartition, topicId).found ? topic : undefined);
  }
}

interface ReadAll {
  readonly outcomes: FetchOutcome[];
  /** The partitions in which an append gives the fetch more to read. */
  readonly partitions: readonly Partition[];
  /** The number of partitions whose records must come from the object store first. */
  readonly missed: number;
  readonly bytes: number;
  /** Whether a partition returned an error, a diverging epoch or another replica, or has more records, so that no delay is allowed. */
  readonly isDecided: boolean;
}

function readAll(
  { hosted, image, isRackAware }: ClientFetchContext,
  { entries, maxBytes, isolation, location, isDebugging = false }: FetchRequest,
  disk: DiskFetch,
): ReadAll {
  const partitions: Partition[] = [];
  let bytes = 0;
  let readNowMax = READ_NOW_BYTES_MAX;
  let isDecided = false;
  let missed = 0;
  const outcomes = entries.map((entry) => {
    const lookup = hosted.find(entry.topicPartition, entry.topicId);
    if (!lookup.found) {
      isDecided = true;
      const { error, currentLeader } = lookup;
      return { ...failedFetch(entry, error), ...(currentLeader === undefined ? {} : { currentLeader }) };
    }
    const budget = { bytes: maxBytes - bytes, minOneBatch: bytes === 0, readNowMax };
    const preferred =
      isRackAware && location !== undefined && location.rack !== ''
        ? preferredReadReplica(image(), lookup.partition, { ...location, fetchOffset: entry.fetchOffset })
        : undefined;
    const mayReadFollower = isDebugging || (lookup.partition.isInSyncFollower && isServedByFollower(entry, location));
    const read = { entry, disk, isolation, mayReadFollower, preferredReadReplica: preferred };
    const outcome = readForClient(lookup.partition, read, budget);
    // A failed download does not end the wait either, or the client would retry in a tight loop.
    if (outcome.remoteMiss !== undefined) {
      missed += 1;
      return outcome;
    }
    partitions.push(lookup.partition);
    bytes += outcome.records.length;
    if (Buffer.isBuffer(outcome.records)) readNowMax -= outcome.records.length;
    isDecided ||= outcome.error !== 'NONE' || outcome.divergingEpoch !== undefined || preferred !== undefined;
    return outcome;
  });
  return { outcomes, partitions, bytes, missed, isDecided: isDecided || disk.hasMore };
}

/**
 * Whether an in-sync follower serves a consumer. Without a rack and a leader epoch, the consumer probably has stale
 * metadata, and an error sends it to the leader. A consumer with the current epoch would learn nothing from an error, and
 * librdkafka would repeat its fetch for good (https://github.com/confluentinc/librdkafka/pull/5593).
 */
function isServedByFollower({ currentLeaderEpoch }: FetchEntry, location: ConsumerLocation | undefined): boolean {
  return location !== undefined && (location.rack !== '' || currentLeaderEpoch !== NO_EPOCH);
}
