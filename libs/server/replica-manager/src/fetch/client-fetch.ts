import type { BrokerTraffic } from '../traffic/broker-traffic';
import type { FetchOutcome, FetchRequest } from './fetch-request';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Isolation } from '../partition/isolation';
import type { ParkedFetches } from './parked-fetches';
import type { Partition } from '../partition/partition';
import { failedFetch, readForClient } from './read-for-client';

/** Records of one answer that are read at once. The others are read as the client takes them, so that a slow one holds little. */
const READ_NOW_BYTES_MAX = 64 * 1024;

/** What a client's fetch works on. */
export interface ClientFetchContext {
  readonly hosted: HostedPartitions;
  /** Who waits for records that they may read. */
  readonly parked: Readonly<Record<Isolation, ParkedFetches>>;
  readonly traffic: BrokerTraffic;
}

/** Carries out a client's fetch: answers at once when there is enough to tell, else parks. `respond` runs once. */
export function clientFetch(
  context: ClientFetchContext,
  request: FetchRequest,
  respond: (outcomes: readonly FetchOutcome[]) => void,
): void {
  const answer = (outcomes: readonly FetchOutcome[]): void => {
    countOutcomes(context, outcomes);
    respond(outcomes);
  };
  const first = readAll(context.hosted, request);
  const missingBytes = request.minBytes - first.bytes;
  if (request.maxWaitMs === 0 || missingBytes <= 0 || first.isDecided || request.entries.length === 0) {
    answer(first.outcomes);
    return;
  }
  const wait = { missingBytes, waitMs: request.maxWaitMs };
  context.parked[request.isolation].park(first.partitions, wait, () =>
    answer(readAll(context.hosted, request).outcomes),
  );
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
  readonly partitions: readonly Partition[];
  readonly bytes: number;
  /** An entry failed or diverged: waiting would not help. */
  readonly isDecided: boolean;
}

function readAll(hosted: HostedPartitions, { entries, maxBytes, isolation }: FetchRequest): ReadAll {
  const partitions: Partition[] = [];
  let bytes = 0;
  let readNowMax = READ_NOW_BYTES_MAX;
  let isDecided = false;
  const outcomes = entries.map((entry) => {
    const lookup = hosted.find(entry.topicPartition, entry.topicId);
    if (!lookup.found) {
      isDecided = true;
      const { error, currentLeader } = lookup;
      return { ...failedFetch(entry, error), ...(currentLeader === undefined ? {} : { currentLeader }) };
    }
    partitions.push(lookup.partition);
    const budget = { bytes: maxBytes - bytes, minOneBatch: bytes === 0, readNowMax };
    const outcome = readForClient(lookup.partition, { ...entry, isolation }, budget);
    bytes += outcome.records.length;
    if (Buffer.isBuffer(outcome.records)) readNowMax -= outcome.records.length;
    isDecided ||= outcome.error !== 'NONE' || outcome.divergingEpoch !== undefined;
    return outcome;
  });
  return { outcomes, partitions, bytes, isDecided };
}
