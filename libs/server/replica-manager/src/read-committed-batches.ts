import { failure, NO_EPOCH, topicPartitionName, type Result } from '@milena/model';
import type { ReplicaManager } from './replica-manager';
import type { FetchEntry, FetchOutcome } from './fetch/fetch-request';
import { loadRecords } from './fetch/load-records';

/** Reads the batches below the high watermark of a partition that this broker leads. It does not wait for records. */
export function readCommittedBatches(
  replicas: Pick<ReplicaManager, 'fetch'>,
  from: Omit<FetchEntry, 'currentLeaderEpoch' | 'lastFetchedEpoch'>,
): Promise<Result<Buffer>> {
  const entries = [{ ...from, currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH }];
  const request = { entries, maxBytes: from.maxBytes, minBytes: 0, maxWaitMs: 0, onResumed: undefined };
  const load = ([outcome]: readonly FetchOutcome[]) => {
    if (outcome?.error === 'NONE') return loadRecords(outcome);
    const error = outcome?.error ?? 'UNKNOWN_SERVER_ERROR';
    return failure(error, `Failed to read ${topicPartitionName(from.topicPartition)}: ${error}.`);
  };
  return new Promise((resolve) =>
    replicas.fetch({ ...request, isolation: 'uncommitted' }, (outcomes) => resolve(load(outcomes))),
  );
}
