import { parseInt32 } from './numbers';

/** Sorted partition indexes as text in which a run of three or more is a range, e.g. `0–3, 7, 8`. */
export function formatPartitions(partitions: readonly number[]): string {
  const runs: number[][] = [];
  for (const partition of partitions) {
    const run = runs.at(-1);
    if (run?.at(-1) === partition - 1) run.push(partition);
    else runs.push([partition]);
  }
  return runs.map((run) => (run.length > 2 ? `${run[0]}–${run.at(-1)}` : run.join(', '))).join(', ');
}

/** Parses partition indexes such as `0, 2`; blank text is an empty list. Throws if the topic lacks one of them. */
export function parsePartitions(text: string, partitionCount = Infinity): number[] {
  // Text such as `,` must not be an empty list, which the API reads as all partitions.
  if (text.trim() === '') return [];
  return text.split(',').map((each) => {
    const index = parseInt32('A partition', each);
    if (index < 0) throw new Error('A partition must not be negative.');
    if (index < partitionCount) return index;
    throw new Error(`The topic has no partition ${index}. Its last partition is ${partitionCount - 1}.`);
  });
}
