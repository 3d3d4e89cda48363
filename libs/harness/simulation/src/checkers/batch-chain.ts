import type { BatchView, TransactionOutcome } from '@milena/record-batch';

/**
 * A batch that a leader has appended. The batches of a partition form a tree, because a new leader may continue from any
 * of them. A batch with its predecessors is one version of the log, which the checkers call a chain.
 */
export interface ChainedBatch<Batch> extends BatchView {
  /** The outcome if the batch is a transaction marker. */
  readonly marker: TransactionOutcome | undefined;
  /** Undefined for the first batch after a log became empty. */
  readonly previous: Batch | undefined;
}

/** Returns the batches of the chain `last` that end after offset `from`, oldest first. */
export function chainFrom<Batch extends ChainedBatch<Batch>>(last: Batch | undefined, from: number): Batch[] {
  const batches: Batch[] = [];
  for (let batch = last; batch !== undefined && batch.header.nextOffset > from; batch = batch.previous) {
    batches.push(batch);
  }
  return batches.reverse();
}

/** Returns the newest batch of the chain `last` that begins at or before `offset`. */
export function batchAt<Batch extends ChainedBatch<Batch>>(last: Batch | undefined, offset: number): Batch | undefined {
  let batch = last;
  while (batch !== undefined && batch.header.baseOffset > offset) batch = batch.previous;
  return batch;
}

/** Whether the chain `last` contains `batch`. */
export function contains<Batch extends ChainedBatch<Batch>>(last: Batch | undefined, batch: Batch): boolean {
  return batchAt(last, batch.header.baseOffset) === batch;
}

/** Returns the outcome of each transactional data batch among adjacent batches; undefined if its marker is not among them. */
export function outcomesOf<Batch extends ChainedBatch<Batch>>(
  batches: readonly Batch[],
): Map<Batch, TransactionOutcome | undefined> {
  const outcomes = new Map<Batch, TransactionOutcome | undefined>();
  const nextMarkers = new Map<number, TransactionOutcome>();
  for (const batch of batches.toReversed()) {
    const { producerId, isTransactional } = batch.header;
    if (batch.marker !== undefined) nextMarkers.set(producerId, batch.marker);
    else if (isTransactional) outcomes.set(batch, nextMarkers.get(producerId));
  }
  return outcomes;
}

/** Describes a batch in a violation. */
export function batchText({ header }: Pick<BatchView, 'header'>): string {
  return `the batch at ${header.baseOffset} of epoch ${header.partitionLeaderEpoch}`;
}
