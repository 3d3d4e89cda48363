import type { BatchView } from '@milena/record-batch';

/** The batches with the same base offset in a source partition and in its mirror. At least one of them exists. */
export interface BatchPair {
  readonly source: BatchView | undefined;
  readonly mirror: BatchView | undefined;
}

/** What one fetch has returned from one side. */
export interface FetchedRange {
  readonly batches: readonly BatchView[];
  /** The side has no other batch between the fetch offset and this offset. */
  readonly nextOffset: number;
}

/**
 * Pairs the batches of both sides from `fromOffset` on, in offset order, as far as both fetches and `endOffset` reach.
 * Compaction retains the first and last offset of a batch, so the base offset identifies it on both sides.
 */
export function pairBatches(
  sides: { readonly source: FetchedRange; readonly mirror: FetchedRange },
  { fromOffset, endOffset }: { readonly fromOffset: number; readonly endOffset: number },
): { readonly pairs: readonly BatchPair[]; readonly nextOffset: number } {
  const nextOffset = Math.min(sides.source.nextOffset, sides.mirror.nextOffset, endOffset);
  const byOffset = new Map<number, BatchPair>();
  for (const side of ['source', 'mirror'] as const) {
    for (const batch of sides[side].batches) {
      const { baseOffset, lastOffset } = batch.header;
      if (lastOffset < fromOffset) continue;
      if (baseOffset >= nextOffset) break;
      byOffset.set(baseOffset, { source: undefined, mirror: undefined, ...byOffset.get(baseOffset), [side]: batch });
    }
  }
  return { pairs: [...byOffset].sort(([left], [right]) => left - right).map(([, pair]) => pair), nextOffset };
}
