import type { StateBatch } from './share-state';

/**
 * Merges the state batches of a write into the persisted ones, from `startOffset` on. A write that timed out can arrive after a
 * newer one, so a record never becomes available again and its delivery count never falls. Kafka's `PersisterStateBatchCombiner`
 * also ranks overlapping batches by their contents.
 */
export function mergeBatches(
  before: readonly StateBatch[],
  after: readonly StateBatch[],
  startOffset: number,
): readonly StateBatch[] {
  let merged: readonly StateBatch[] = before;
  for (const batch of after) merged = withBatch(merged, batch);
  const retained = merged
    .filter(({ lastOffset }) => lastOffset >= startOffset)
    .map((each) => ({ ...each, firstOffset: Math.max(each.firstOffset, startOffset) }))
    .sort((left, right) => left.firstOffset - right.firstOffset);
  return joined(retained);
}

/** Returns the batches of `after` that `before` lacks. Merging the others would change nothing, in quadratic time. */
export function changedBatches(before: readonly StateBatch[], after: readonly StateBatch[]): readonly StateBatch[] {
  const byFirstOffset = new Map(before.map((batch) => [batch.firstOffset, batch]));
  return after.filter(({ firstOffset, lastOffset, state, deliveryCount }) => {
    const known = byFirstOffset.get(firstOffset);
    return known?.lastOffset !== lastOffset || known.state !== state || known.deliveryCount !== deliveryCount;
  });
}

function withBatch(batches: readonly StateBatch[], batch: StateBatch): readonly StateBatch[] {
  const result: StateBatch[] = [];
  let added: readonly StateBatch[] = [batch];
  for (const each of batches) {
    if (each.lastOffset < batch.firstOffset || each.firstOffset > batch.lastOffset) result.push(each);
    else if (isAhead(each, batch)) {
      result.push(each);
      added = added.flatMap((part) => without(part, each));
    } else result.push(...without(each, batch));
  }
  return [...result, ...added];
}

/** Whether the records of `left` are further on in their delivery than those of `right`. */
function isAhead(left: StateBatch, right: StateBatch): boolean {
  if (right.state !== 'available') return false;
  return left.state !== 'available' || left.deliveryCount > right.deliveryCount;
}

/** The parts of a batch that lie outside the offsets of another batch. */
function without(batch: StateBatch, { firstOffset, lastOffset }: StateBatch): readonly StateBatch[] {
  const head = { ...batch, lastOffset: Math.min(batch.lastOffset, firstOffset - 1) };
  const tail = { ...batch, firstOffset: Math.max(batch.firstOffset, lastOffset + 1) };
  return [head, tail].filter((part) => part.firstOffset <= part.lastOffset);
}

function joined(batches: readonly StateBatch[]): readonly StateBatch[] {
  const result: StateBatch[] = [];
  for (const batch of batches) {
    const last = result.at(-1);
    const isAlike = last?.state === batch.state && last.deliveryCount === batch.deliveryCount;
    if (last !== undefined && isAlike && last.lastOffset + 1 === batch.firstOffset) {
      result[result.length - 1] = { ...last, lastOffset: batch.lastOffset };
    } else result.push(batch);
  }
  return result;
}
