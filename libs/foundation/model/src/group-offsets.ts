/** The offsets of a partition that a consumer can read: from the log start offset up to the high watermark. */
export interface ReadableOffsets {
  readonly logStartOffset: number;
  readonly highWatermark: number;
}

/** A group's position in one partition. */
export interface GroupPosition {
  readonly offset: number | bigint;
  /** The lag that the coordinator of a share group reports, negative if unknown. Undefined for other groups. */
  readonly shareLag?: number | undefined;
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

/**
 * Returns a group's lag in one partition: the number of offsets from its position up to the high watermark. Records
 * below the log start offset are deleted and can never be consumed, so they do not count.
 */
export function consumerLag(position: number, { logStartOffset, highWatermark }: ReadableOffsets): number {
  return Math.max(0, highWatermark - Math.max(position, logStartOffset));
}

/**
 * Returns the lag of a group of any type in one partition, or undefined if it is unknown. A share group may have
 * acknowledged records after its offset, so only its coordinator knows its lag.
 */
export function partitionLag(
  { offset, shareLag }: GroupPosition,
  log: ReadableOffsets | undefined,
): number | undefined {
  if (shareLag !== undefined) return shareLag < 0 ? undefined : shareLag;
  return log && consumerLag(Number(offset), log);
}

/** Returns the sum of lags, or undefined if one is unknown: a partial sum would hide that a group is behind. */
export function totalLag(lags: readonly (number | undefined)[]): number | undefined {
  return lags.includes(undefined) ? undefined : lags.reduce((sum = 0, lag = 0) => sum + lag, 0);
}
