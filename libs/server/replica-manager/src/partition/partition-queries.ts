import { errorInfo, failure, NO_EPOCH, success, topicPartitionName, type ErrorName, type Result } from '@milena/model';
import type { TopicPartition } from '@milena/model';
import type { InlineDecompression, Platform } from '@milena/platform';
import type { ProducerEntry } from '@milena/replication';
import type { RemoteReads } from '../tiering/remote-reads';
import { deleteRecords } from './delete-records';
import { epochEnd } from './epoch-end';
import type { HostedPartitions, PartitionLookup } from './hosted-partitions';
import { listOffset } from './list-offset';
import type { EpochEndResult, EpochEndQuery, OffsetQueryResult, OffsetQuery } from './offset-query';
import type { LeaderDeletion, RecordDeletion } from './record-deletion';

/** Implements the per-partition lookups and DeleteRecords of `ReplicaManager`, which documents each method. */
export class PartitionQueries {
  constructor(
    private readonly hosted: HostedPartitions,
    private readonly options: Pick<Platform, 'clock' | 'compressor'> & {
      readonly inline: InlineDecompression;
      readonly remoteReads: RemoteReads | undefined;
    },
  ) {}

  deleteRecords(deletion: RecordDeletion): Result<LeaderDeletion> {
    const lookup = this.hosted.find(deletion.topicPartition, undefined);
    return lookup.found
      ? deleteRecords(lookup.partition, deletion)
      : failure(lookup.error, errorInfo(lookup.error).text);
  }

  listOffsets(queries: readonly OffsetQuery[], respond: (responses: readonly OffsetQueryResult[]) => void): void {
    void this.#listOffsets(queries, respond);
  }

  /**
   * Responds synchronously unless a log must be searched. Searches of local logs run one at a time, so that a request
   * with many partitions does not fill the read queue of a log directory. Those that may need the object store overlap.
   */
  async #listOffsets(
    queries: readonly OffsetQuery[],
    respond: (responses: readonly OffsetQueryResult[]) => void,
  ): Promise<void> {
    const { clock, compressor, inline, remoteReads } = this.options;
    const startMs = clock.monotonicMs();
    const responses: (OffsetQueryResult | Promise<OffsetQueryResult>)[] = [];
    for (const query of queries) {
      const lookup = this.hosted.find(query.topicPartition, query.topicId);
      if (!lookup.found) {
        responses.push({ ...notHere(query, lookup), timestamp: -1, offset: -1 });
        continue;
      }
      const { log } = lookup.partition;
      const deadlineMs = query.deadlineMs ?? startMs + (remoteReads?.lookupTimeoutMs() ?? 0);
      const response = listOffset(lookup.partition, query, { compressor, inline, deadlineMs });
      const isLocal = log.logStartOffset >= log.localLogStartOffset;
      responses.push(response instanceof Promise && isLocal ? await response : response);
    }
    const results: OffsetQueryResult[] = [];
    for (const response of responses) results.push(response instanceof Promise ? await response : response);
    respond(results);
  }

  producers(topicPartition: TopicPartition): Result<readonly ProducerEntry[]> {
    const lookup = this.hosted.find(topicPartition, undefined);
    const name = topicPartitionName(topicPartition);
    if (!lookup.found) return failure(lookup.error, `This broker has no replica of partition ${name}.`);
    const { log } = lookup.partition;
    // Stale state can show a committed transaction as open, and the caller would abort it as hanging.
    if (log.integrity.hasStaleState)
      return failure('KAFKA_STORAGE_ERROR', `The producer state of partition ${name} is being rebuilt after a repair.`);
    return success([...log.producers()]);
  }

  maxTimestamp(topicPartition: TopicPartition): number | undefined {
    const lookup = this.hosted.find(topicPartition, undefined);
    return lookup.found ? lookup.partition.log.maxTimestamp : undefined;
  }

  endOffsetForEpoch(queries: readonly EpochEndQuery[]): readonly EpochEndResult[] {
    return queries.map((query) => {
      const lookup = this.hosted.find(query.topicPartition, undefined);
      if (lookup.found) return epochEnd(lookup.partition, query);
      return { ...notHere(query, lookup), endOffset: -1 };
    });
  }
}

/** Builds the common result fields for a partition that this broker does not host. */
function notHere(
  { topicPartition }: { readonly topicPartition: TopicPartition },
  { error, currentLeader }: Extract<PartitionLookup, { readonly found: false }>,
): { topicPartition: TopicPartition; error: ErrorName; leaderEpoch: number } {
  return { topicPartition, error, leaderEpoch: NO_EPOCH, ...(currentLeader === undefined ? {} : { currentLeader }) };
}
