import type { TransactionOutcome } from '@milena/record-batch';
import type { ChainedBatch } from '../batch-chain';

/** A batch that a leader has appended to a tiered partition. */
export interface WrittenBatch extends ChainedBatch<WrittenBatch> {
  /** Virtual time at which the batch was first seen in a log. */
  readonly seenMs: number;
  /** Whether a leader's high watermark has passed the batch. */
  isCommitted: boolean;
  /** Whether `retention.bytes` or turning tiering off has allowed the deletion of the batch. */
  isReleased: boolean;
  /** The outcome that the batch's transaction had when the batch entered the remote log. It must never change. */
  remoteOutcome: TransactionOutcome | undefined;
  /** Virtual time at which the batch last entered the remote log. */
  uploadedMs?: number;
}
