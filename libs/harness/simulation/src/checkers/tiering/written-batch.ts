import type { BatchHeader } from '@milena/record-batch';

export type TransactionOutcome = 'commit' | 'abort';

/**
 * A batch that a leader has appended. The batches of a partition form a tree, because a new leader may continue from any
 * of them. A batch with its predecessors is one version of the log, which the checkers call a chain.
 */
export interface WrittenBatch {
  readonly header: BatchHeader;
  readonly bytes: Buffer;
  /** The outcome if the batch is a transaction marker. */
  readonly marker: TransactionOutcome | undefined;
  /** Undefined for the first batch after a log became empty. */
  readonly previous: WrittenBatch | undefined;
  /** Virtual time at which the batch was first seen in a log. */
  readonly seenMs: number;
  /** Whether a leader's high watermark has passed the batch. */
  isCommitted: boolean;
  /** Whether `retention.bytes` or `remote.log.delete.on.disable` has allowed the deletion of the batch. */
  isReleased: boolean;
  /** The outcome that the batch's transaction had when the batch entered the remote log. It must never change. */
  remoteOutcome: TransactionOutcome | undefined;
}

/** Returns the batches of the chain `last` that end after offset `from`, oldest first. */
export function chainFrom(last: WrittenBatch | undefined, from: number): WrittenBatch[] {
  const batches: WrittenBatch[] = [];
  for (let batch = last; batch !== undefined && batch.header.nextOffset > from; batch = batch.previous) {
    batches.push(batch);
  }
  return batches.reverse();
}

/** Returns the newest batch of the chain `last` that begins at or before `offset`. */
export function batchAt(last: WrittenBatch | undefined, offset: number): WrittenBatch | undefined {
  let batch = last;
  while (batch !== undefined && batch.header.baseOffset > offset) batch = batch.previous;
  return batch;
}

/** Whether the chain `last` contains `batch`. */
export function contains(last: WrittenBatch | undefined, batch: WrittenBatch): boolean {
  return batchAt(last, batch.header.baseOffset) === batch;
}

/** Returns the outcome of each transactional data batch among adjacent batches; undefined if its marker is not among them. */
export function outcomesOf(batches: readonly WrittenBatch[]): Map<WrittenBatch, TransactionOutcome | undefined> {
  const outcomes = new Map<WrittenBatch, TransactionOutcome | undefined>();
  const nextMarkers = new Map<number, TransactionOutcome>();
  for (const batch of batches.toReversed()) {
    const { producerId, isTransactional } = batch.header;
    if (batch.marker !== undefined) nextMarkers.set(producerId, batch.marker);
    else if (isTransactional) outcomes.set(batch, nextMarkers.get(producerId));
  }
  return outcomes;
}

/** Describes a batch in a violation. */
export function batchText({ header }: Pick<WrittenBatch, 'header'>): string {
  return `the batch at ${header.baseOffset} of epoch ${header.partitionLeaderEpoch}`;
}
