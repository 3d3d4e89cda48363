import { consumerLag, type ReadableOffsets } from '@milena/model';
import type { ShareProgress } from './share-state';

/** Returns the lag of a share group in one partition: its consumer lag, less the acknowledged and archived records. */
export function shareLag(
  { startOffset, batches }: Pick<ShareProgress, 'startOffset' | 'batches'>,
  log: ReadableOffsets,
): number {
  let lag = consumerLag(startOffset, log);
  for (const { firstOffset, lastOffset, state } of batches) {
    if (state === 'available') continue;
    lag -= Math.max(0, consumerLag(Math.max(startOffset, firstOffset), log) - consumerLag(lastOffset + 1, log));
  }
  return lag;
}
