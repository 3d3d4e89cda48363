import { failure, success, type Result } from '@milena/model';

/** What a member says of a record: it is done, somebody is to get it again, nobody is, or it needs more time. */
export type AcknowledgementType = 'gap' | 'accept' | 'release' | 'reject' | 'renew';

/** Types by Kafka's numbers. A gap is an offset without a record for applications. */
const TYPES: readonly AcknowledgementType[] = ['gap', 'accept', 'release', 'reject', 'renew'];

/** What was said of a range of records. */
export interface Acknowledgement {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly type: AcknowledgementType;
}

/** A range as clients say it: one number for all of it, or one for each record. */
export interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly acknowledgeTypes: readonly number[];
}

/** Reads what a client says of one partition, in order of offsets. INVALID_REQUEST for what makes no sense. */
export function acknowledgementsOf(
  batches: readonly AcknowledgementBatch[],
  { canRenew }: { readonly canRenew: boolean },
): Result<readonly Acknowledgement[]> {
  const acknowledgements: Acknowledgement[] = [];
  let next = 0;
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    const count = acknowledgeTypes.length;
    if (firstOffset < next || lastOffset < firstOffset) return invalid(`offsets ${firstOffset} to ${lastOffset}`);
    if (count === 0) return invalid('no type');
    if (count > 1 && count !== lastOffset - firstOffset + 1) return invalid(`${count} types for the range`);
    next = lastOffset + 1;
    for (const [index, number] of acknowledgeTypes.entries()) {
      const type = TYPES[number];
      if (type === undefined || (type === 'renew' && !canRenew)) return invalid(`type ${number}`);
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
  return failure('INVALID_REQUEST', `an acknowledgement makes no sense: ${what}`);
}
