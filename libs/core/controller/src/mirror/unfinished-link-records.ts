import type { MetadataImage, MetadataRecord, MirrorLink } from '@milena/metadata';
import { batchOfTopics } from './mirror-records';
import type { MirrorChange } from './mirror-requests';
import { topicChangeRecords } from './topic-change-records';

/**
 * The next batch of a pause, promotion or failover of a link that has not reached all its topics, because its request
 * timed out or its controller resigned. Empty if there is none.
 */
export function unfinishedLinkRecords(image: MetadataImage, wallMs: number): readonly MetadataRecord[] {
  for (const link of image.mirrorLinks.values()) {
    const change = changeOf(link);
    if (change === undefined) continue;
    const recordsOf = topicChangeRecords(image, change, wallMs);
    const { records } = batchOfTopics(image.mirrorTopicsOf(link.id), recordsOf);
    if (records.length > 0) return records;
  }
  return [];
}

function changeOf({ state, promotion }: MirrorLink): MirrorChange | undefined {
  if (state === 'paused') return { action: 'pause' };
  if (state === 'failed-over') return { action: 'failover', cutovers: [] };
  return state === 'promoting' && promotion !== undefined ? { action: 'promote', promotion } : undefined;
}
