import type { ErrorName } from '@milena/model';
import type { BatchResult, BatchView } from '@milena/record-batch';
import type { HostedPartitions, PartitionLookup } from '../partition/hosted-partitions';
import type { TransactionGuard } from '../partition/transaction-guard';
import type { AppendEntry } from './append-request';
import type { SchemaCheck } from './schema-check';

/** One entry of a produce request on its way to the log. Transaction verification and validation fill in their results. */
export class PendingAppend {
  /** The partition when the request arrived. One that has been removed since is no longer a leader. A read-only mirror counts as not found. */
  readonly lookup: PartitionLookup;
  /** Set for a transactional batch. */
  guard: TransactionGuard | undefined;
  /** The error of the transaction coordinator, if it did not verify the partition. */
  verificationError: ErrorName | undefined;
  /** The validated batch in its stored form. Stays undefined if this broker was not the leader. */
  batch: BatchResult<BatchView> | undefined;
  /** Set if the topic validates schema ids. */
  schemaChecks: readonly SchemaCheck[] | undefined;

  constructor(
    readonly entry: AppendEntry,
    hosted: HostedPartitions,
  ) {
    const lookup = hosted.find(entry.topicPartition, entry.topicId);
    // A broker that is not the leader may not have seen a promotion yet, so it returns its usual, retriable error.
    const isReadOnly = lookup.found && lookup.partition.settings.isReadOnlyMirror && lookup.partition.role === 'leader';
    this.lookup = isReadOnly ? { found: false, error: 'POLICY_VIOLATION' } : lookup;
  }
}
