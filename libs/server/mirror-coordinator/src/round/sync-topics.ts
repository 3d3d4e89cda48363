import type { SyncedMirrorTopic } from '@milena/controller';
import { isReadOnlyMirror } from '@milena/metadata';
import { compileTopicSelector, INITIAL_MIRROR_CONFIGS, type LinkTopic } from '@milena/mirror';
import { ZERO_UUID, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import { sourceTopicOf, type SourceCluster } from '../source/describe-source';
import { writeTopics } from './change-mirrors';
import type { Round } from './round';

const INITIAL_CONFIGS = [...INITIAL_MIRROR_CONFIGS].map(([name, value]) => ({ name, value }));

/** Creates a mirror of each selected source topic that has none, and adds the partitions that `topics` lack. */
export async function syncTopics(
  round: Round,
  source: SourceCluster,
  topics: readonly LinkTopic[],
): Promise<Result<void>> {
  const skip = (topic: string, message: string) =>
    round.warn({ kind: 'topic-skipped', topic, message, blocksPromotion: true });
  const changes: SyncedMirrorTopic[] = [];
  for (const topic of topics) {
    const { name, mirror } = topic;
    const found = sourceTopicOf(source, topic);
    if (!found.ok) skip(name, found.error.message);
    else if (found.value.partitions.length > topic.partitionCount) {
      const { id: sourceTopicId, partitions, replicationFactor } = found.value;
      const partitionCount = partitions.length;
      changes.push({ name, sourceTopicId, version: mirror.version, partitionCount, replicationFactor, configs: [] });
    }
  }
  return writeTopics(round, [...changes, ...(await newTopics(round, source, skip))], (name, reason) =>
    skip(name, `Cannot create topic '${name}', or add partitions to it: ${reason}`),
  );
}

async function newTopics(round: Round, source: SourceCluster, skip: (topic: string, message: string) => void) {
  const { link, config } = round;
  const image = round.image();
  const isSelected = compileTopicSelector(link.settings, config.server.string('schema.registry.topic'));
  const slicer = new TimeSlicer(round.platform);
  const topics: SyncedMirrorTopic[] = [];
  for (const [name, found] of source.topics) {
    if (slicer.isDue()) await slicer.pause();
    const local = image.topicByName(name);
    const mirror = local && image.mirrorTopic(local.id);
    // A read-only mirror of a re-created topic is reported as failed.
    const isOwn =
      mirror?.linkId === link.id && (isReadOnlyMirror(mirror) || !found.ok || found.value.id === mirror.sourceTopicId);
    if (isOwn || !isSelected(name) || (found.ok && found.value.isInternal)) continue;
    if (local !== undefined) {
      const message = `Topic '${name}' is not mirrored, because this cluster has a topic of that name. Delete that, or exclude the topic from the link.`;
      round.warn({ kind: 'topic-conflict', topic: name, message });
    } else if (!found.ok) skip(name, `Cannot describe topic '${name}' of the source: ${found.error.message}`);
    else if (found.value.id === ZERO_UUID) skip(name, withoutIdMessage(name));
    else {
      const { id: sourceTopicId, partitions, replicationFactor } = found.value;
      const partitionCount = partitions.length;
      topics.push({ name, sourceTopicId, version: 0, partitionCount, replicationFactor, configs: INITIAL_CONFIGS });
    }
  }
  return topics;
}

/** Explains why a source topic without an id cannot be mirrored. */
export function withoutIdMessage(name: string): string {
  return `Topic '${name}' has no topic id in the source cluster, which needs Kafka 2.8 or later and inter.broker.protocol.version 2.8 or later.`;
}
