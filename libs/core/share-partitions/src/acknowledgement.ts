import { failure, success, type Result } from '@milena/model';

/**
 * How a member acknowledges a record: accept (processed), release (redeliver), reject (never redeliver), renew (extend
 * the lock), or gap (no record at this offset).
 */
export type AcknowledgementType = 'gap' | 'accept' | 'release' | 'reject' | 'renew';

/** Acknowledgement types, indexed by Kafka's numeric codes. */
const TYPES: readonly AcknowledgementType[] = ['gap', 'accept', 'release', 'reject', 'renew'];

/** The acknowledgement of an offset range. */
export interface Acknowledgement {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly type: AcknowledgementType;
}

/** An acknowledgement batch as clients send it: one type for the entire range, or one per offset. */
export interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly acknowledgeTypes: readonly number[];
}

/**
 * Parses the acknowledgement batches of one partition, which must be in offset order. Returns INVALID_REQUEST if they
 * are invalid.
 */
export function acknowledgementsOf(
  batches: readonly AcknowledgementBatch[],
  { canRenew }: { readonly canRenew: boolean },
): Result<readonly Acknowledgement[]> {
  const acknowledgements: Acknowledgement[] = [];
  let next = 0;
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    const count = acknowledgeTypes.length;
    if (firstOffset < next || lastOffset < firstOffset)
      return invalid(`offsets ${firstOffset} to ${lastOffset} are out of order or overlap`);
    if (count === 0) return invalid('it has no acknowledge type');
    if (count > 1 && count !== lastOffset - firstOffset + 1)
      return invalid(`${count} acknowledge types do not match the offset range`);
    next = lastOffset + 1;
    for (const [index, number] of acknowledgeTypes.entries()) {
      const type = TYPES[number];
      if (type === undefined || (type === 'renew' && !canRenew))
        return invalid(`acknowledge type ${number} is not allowed`);
      const before = acknowledgements.at(-1);
      const first = firstOffset + index;
      const last = count === 1 ? lastOffset : first;
      if (before?.type === type && before.lastOffset + 1 === first) {
        acknowledgements[acknowledgements.length - 1] = { ...before, lastOffset: last };
      } else acknowledgements.push({ firstOffset: first, lastOffset: last, type });
    }
  }
  return success(acknowledgements);
}

function invalid(what: string): Result<never> {
  return failure('INVALID_REQUEST', `Invalid acknowledgement batch: ${what}.`);
}
