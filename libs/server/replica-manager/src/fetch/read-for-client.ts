import type { FetchedRecords } from '@milena/log-store';
import type { ErrorName } from '@milena/model';
import { divergenceOf } from '@milena/replication';
import type { DiskFetch } from './disk-fetch';
import type { FetchEntry, FetchOutcome } from './fetch-request';
import { epochHistory } from '../partition/epoch-history';
import type { Isolation } from '../replica/isolation';
import type { Partition } from '../partition/partition';
import { toRead, type LazyReadBudget } from '../partition/read-records';

const NO_RECORDS = Buffer.alloc(0);
const NONE_ABORTED = [] as const;
const NOTHING_FOUND = { records: NO_RECORDS };

/** One partition of a consumer's fetch, with what applies to the whole request. */
interface ClientRead {
  readonly entry: FetchEntry;
  readonly disk: DiskFetch;
  readonly isolation: Isolation;
  /** Whether this replica serves the read even if it is a follower (KIP-392). */
  readonly mayReadFollower: boolean;
  /** The follower to which the leader sends the consumer, if its fetch is valid. */
  readonly preferredReadReplica: number | undefined;
}

/** Reads one partition for a consumer fetch. */
export function readForClient(
  partition: Partition,
  { isolation, mayReadFollower, preferredReadReplica, entry, disk }: ClientRead,
  budget: LazyReadBudget,
): FetchOutcome {
  const leaderError = partition.leaderError(entry.currentLeaderEpoch);
  const isFollowerRead = leaderError === 'NOT_LEADER_OR_FOLLOWER' && mayReadFollower;
  if (leaderError !== undefined && !isFollowerRead) return failedFetch(entry, leaderError, partition);
  const divergence = divergenceOf(epochHistory(partition), entry);
  if (divergence === 'out-of-range') return failedFetch(entry, 'OFFSET_OUT_OF_RANGE', partition);
  if (divergence !== undefined) return { ...fetchOutcome(partition, entry), divergingEpoch: divergence };
  const { fetchOffset } = entry;
  if (preferredReadReplica !== undefined && fetchOffset >= partition.log.logStartOffset)
    return { ...fetchOutcome(partition, entry), preferredReadReplica };
  const range = { from: fetchOffset, upTo: partition.readableEnd(isolation), maxBytes: entry.maxBytes };
  const wanted = toRead(partition, range, budget);
  if (!wanted.ok) return failedFetch(entry, wanted.error.code, partition);
  if (wanted.value === undefined) return fetchOutcome(partition, entry);
  const { from, upTo, maxBytes, minOneBatch } = wanted.value;
  const { readNowMax } = budget;
  const listsAborted = isolation === 'committed';
  const read = { from, upTo, maxBytes, minOneBatch, skipsEmpty: true, listsAborted, readNowMax };
  const found = disk.take(entry, partition.log, read);
  switch (found.kind) {
    case 'ready':
      return fetchOutcome(partition, entry, found);
    case 'on-disk':
      return fetchOutcome(partition, entry);
    case 'remote':
      if (found.failure === undefined) return { ...fetchOutcome(partition, entry), remoteMiss: found };
      return { ...failedFetch(entry, found.failure.code, partition), remoteMiss: found };
    case 'failed':
      return failedFetch(entry, found.error.code, partition);
  }
}

function fetchOutcome(
  partition: Partition,
  { topicPartition, topicId }: FetchEntry,
  { records, abortedTransactions = NONE_ABORTED }: Omit<FetchedRecords, 'nextOffset'> = NOTHING_FOUND,
): FetchOutcome {
  return {
    topicPartition,
    topicId,
    error: 'NONE',
    highWatermark: partition.readableEnd('uncommitted'),
    lastStableOffset: partition.readableEnd('committed'),
    logStartOffset: partition.log.logStartOffset,
    catchUpOffset: partition.catchUpOffset,
    abortedTransactions,
    records,
  };
}

/** Builds the fetch result for a partition that returns an error. */
export function failedFetch(
  { topicPartition, topicId }: Pick<FetchEntry, 'topicPartition' | 'topicId'>,
  error: ErrorName,
  partition?: Partition,
): FetchOutcome {
  return {
    topicPartition,
    topicId,
    error,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    abortedTransactions: [],
    records: NO_RECORDS,
    ...(partition === undefined ? {} : { currentLeader: partition.leader }),
  };
}
