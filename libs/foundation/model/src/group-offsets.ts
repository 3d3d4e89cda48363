/** The offsets of a partition that a consumer can read: from the log start offset up to the high watermark. */
export interface ReadableOffsets {
  readonly logStartOffset: number;
  readonly highWatermark: number;
}

/** Returns the readable offset that is nearest to `wanted`, as `kafka-consumer-groups --reset-offsets` does. */
export function clampOffset(wanted: number, { logStartOffset, highWatermark }: ReadableOffsets): number {
  return Math.max(logStartOffset, Math.min(wanted, highWatermark));
}

/**
 * Returns the nearest readable offset for a committed offset of another cluster. If that is another offset, its metadata
 * is empty: clients use it for facts about the offset, such as which later records they have processed.
 */
export function clampCommittedOffset(
  committed: { readonly offset: number; readonly metadata: string },
  log: ReadableOffsets,
): { readonly offset: number; readonly metadata: string } {
  const offset = clampOffset(committed.offset, log);
  return { offset, metadata: offset === committed.offset ? committed.metadata : '' };
}
