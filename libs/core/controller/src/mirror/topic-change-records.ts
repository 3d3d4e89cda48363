import { isReadOnlyMirror, type MetadataImage, type MetadataRecord, type MirrorTopic } from '@milena/metadata';
import { nextTopicState } from '@milena/mirror';
import { NO_NODE, unreachable, ZERO_OFFSET } from '@milena/model';
import { partitionRecord, topicRecord, truncationRecords, writableRecords } from './mirror-records';
import type { MirrorChange } from './mirror-requests';

/**
 * Returns a function that gives the records of an action for one topic. It gives none if the action has been applied to
 * the topic, or if the topic's state does not allow it.
 */
export function topicChangeRecords(
  image: MetadataImage,
  change: MirrorChange,
  changedAtMs: number,
): (topic: MirrorTopic) => readonly MetadataRecord[] {
  const cutovers = new Map(change.action === 'failover' ? change.cutovers.map((each) => [each.topicId, each]) : []);
  return (topic) => {
    const state = nextTopicState(topic.state, change.action);
    if (state === undefined || !isReadOnlyMirror(topic)) return [];
    const entered = () => (state === topic.state ? [] : [topicRecord(topic, { state, changedAtMs })]);
    switch (change.action) {
      case 'pause':
        return entered();
      case 'resume':
        return [...entered(), ...resumedPartitionRecords(image, topic, change, changedAtMs)];
      case 'promote': {
        const { promotion } = change;
        return topic.promotion?.id === promotion.id ? [] : [topicRecord(topic, { state, changedAtMs, promotion })];
      }
      case 'failover':
        return writableRecords(image, topic, { state, changedAtMs }, cutovers.get(topic.topicId)?.partitions ?? []);
      default:
        return unreachable(change);
    }
  };
}

/**
 * A partition whose source was truncated resumes only by being truncated: once the source has grown again, a fetch may
 * no longer show the divergence. It needs a leader, because the next election would void the order to truncate.
 */
function resumedPartitionRecords(
  image: MetadataImage,
  { topicId, linkId }: MirrorTopic,
  { truncates, acceptsMissedTombstones }: Extract<MirrorChange, { action: 'resume' }>,
  wallMs: number,
): readonly MetadataRecord[] {
  const mayTruncate = truncates || image.mirrorLink(linkId)?.settings.followsTruncation === true;
  return [...image.mirrorPartitions(topicId)].flatMap(([partitionId, { stop }]) => {
    const key = { topicId, partitionId };
    if (stop === undefined) return [];
    if (stop.reason === 'invalid-batch') return [partitionRecord(image, key, { stop: undefined })];
    if (stop.reason === 'tombstones-expired') {
      const checkpoint = { atMs: wallMs, offset: ZERO_OFFSET, isAccepted: true };
      return acceptsMissedTombstones ? [partitionRecord(image, key, { stop: undefined, checkpoint })] : [];
    }
    const hasLeader = image.partition(topicId, partitionId)?.leader !== NO_NODE;
    return mayTruncate && hasLeader ? truncationRecords(image, key, stop, wallMs) : [];
  });
}
