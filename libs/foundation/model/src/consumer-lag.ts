/** The offsets of a partition that a consumer can read: from the log start offset up to the high watermark. */
export interface ReadableOffsets {
  readonly logStartOffset: number;
  readonly highWatermark: number;
}

/**
 * Returns a group's lag in one partition: the number of offsets from its position up to the high watermark. Records
 * below the log start offset are deleted and can never be consumed, so they do not count.
 */
export function consumerLag(position: number, { logStartOffset, highWatermark }: ReadableOffsets): number {
  return Math.max(0, highWatermark - Math.max(position, logStartOffset));
}
