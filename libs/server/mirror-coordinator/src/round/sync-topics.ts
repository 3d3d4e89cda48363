import type { SyncedMirrorTopic } from '@milena/controller';
import { isReadOnlyMirror } from '@milena/metadata';
import {
  compileTopicSelector,
  INITIAL_CONFIG_KEYS,
  initialConfigs,
  isMirrorOf,
  ORIGIN_CONFIG,
  type LinkTopic,
} from '@milena/mirror';
import { success, ZERO_UUID, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import { sourceTopicOf, type SourceCluster, type SourceTopic } from '../source/describe-source';
import { readSourceConfigs } from '../source/read-source-configs';
import { writeTopics } from './change-mirrors';
import type { Round } from './round';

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
  const created = await newTopics(round, source, skip);
  if (!created.ok) return created;
  return writeTopics(round, [...changes, ...created.value], (name, reason) =>
    skip(name, `Cannot create topic '${name}', or add partitions to it: ${reason}`),
  );
}

async function newTopics(
  round: Round,
  source: SourceCluster,
  skip: (topic: string, message: string) => void,
): Promise<Result<readonly SyncedMirrorTopic[]>> {
  const image = round.image();
  const missing = await missingTopics(round, source);
  const configsOf = await readSourceConfigs(round.client, [...missing.keys()], [ORIGIN_CONFIG, ...INITIAL_CONFIG_KEYS]);
  if (!configsOf.ok) return configsOf;
  const hasStartTime = round.link.settings.startTimestampMs > 0;
  const slicer = new TimeSlicer(round.platform);
  const topics: SyncedMirrorTopic[] = [];
  for (const [name, found] of missing) {
    if (slicer.isDue()) await slicer.pause();
    const read = configsOf.value(name);
    if (read.ok && isMirrorOf(round.config.clusterId, read.value)) continue;
    if (image.topicByName(name) !== undefined) {
      // `claimSchemasTopic` replaces that topic in this round, or reports why it cannot.
      if (round.link.settings.mirrorsSchemas && name === round.config.server.string('schema.registry.topic')) continue;
      const message = `Topic '${name}' is not mirrored, because this cluster has a topic of that name. Delete that, or exclude the topic from the link.`;
      const blocksPromotion = round.link.promotion?.skipsTakenNames !== true;
      round.warn({ kind: 'topic-conflict', topic: name, message, blocksPromotion });
    } else if (!found.ok) skip(name, `Cannot describe topic '${name}' of the source: ${found.error.message}`);
    else if (found.value.id === ZERO_UUID) skip(name, withoutIdMessage(name));
    // The records can be mirrored while the permission is missing, unless the policy decides where they begin.
    else if (!read.ok && (hasStartTime || read.error.code !== 'TOPIC_AUTHORIZATION_FAILED'))
      skip(name, `Cannot read the configs of topic '${name}' of the source: ${read.error.message}`);
    else {
      const { id: sourceTopicId, partitions, replicationFactor } = found.value;
      const initial = initialConfigs(read.ok ? read.value : [], hasStartTime);
      const configs = [...initial].map(([key, value]) => ({ name: key, value }));
      topics.push({ name, sourceTopicId, version: 0, partitionCount: partitions.length, replicationFactor, configs });
    }
  }
  return success(topics);
}

/** The selected source topics that have no mirror, except those whose mirror was deleted after its cutover. */
async function missingTopics(round: Round, source: SourceCluster): Promise<ReadonlyMap<string, Result<SourceTopic>>> {
  const { link, config } = round;
  const image = round.image();
  // A deletion does not change the version of the link, so `round.link` may lack it.
  const retired = new Set(image.mirrorLink(link.id)?.retiredSourceTopicIds);
  const isSelected = compileTopicSelector(link.settings, config.server.string('schema.registry.topic'));
  const slicer = new TimeSlicer(round.platform);
  const missing = new Map<string, Result<SourceTopic>>();
  for (const [name, found] of source.topics) {
    if (slicer.isDue()) await slicer.pause();
    const mirror = image.mirrorTopic(image.topicByName(name)?.id ?? '');
    // A read-only mirror of a re-created topic is reported as failed.
    const isOwn =
      mirror?.linkId === link.id && (isReadOnlyMirror(mirror) || !found.ok || found.value.id === mirror.sourceTopicId);
    if (isOwn || !isSelected(name) || (found.ok && (found.value.isInternal || retired.has(found.value.id)))) continue;
    missing.set(name, found);
  }
  return missing;
}

/** Explains why a source topic without an id cannot be mirrored. */
export function withoutIdMessage(name: string): string {
  return `Topic '${name}' has no topic id in the source cluster, which needs Kafka 2.8 or later and inter.broker.protocol.version 2.8 or later.`;
}
