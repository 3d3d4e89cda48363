import type { BatchMark } from '../read-log';

/**
 * Reduces compacted logs to what must be equal across replicas: the offsets and epochs of the batches that all of them
 * still have. Each replica compacts independently, so the records in a batch may differ.
 */
export function comparableParts(
  logs: ReadonlyMap<string, readonly BatchMark[]>,
): ReadonlyMap<string, readonly BatchMark[]> {
  const offsets = [...logs.values()].map((marks) => new Set(marks.map(({ baseOffset }) => baseOffset)));
  const isEverywhere = ({ baseOffset }: BatchMark): boolean => offsets.every((each) => each.has(baseOffset));
  const parts = [...logs].map(([host, marks]) => {
    return [host, marks.filter(isEverywhere).map((mark) => ({ ...mark, crc: 0 }))] as const;
  });
  return new Map(parts);
}
