import type { MetadataDelta, MetadataImage, PartitionState, TopicImage } from '@milena/metadata';
import { configBody, featureBody, producerIdBlockBody } from '@milena/zookeeper';
import { configPath, FEATURE_PATH, PRODUCER_IDS_PATH, topicPath } from '../kafka-paths';
import { clientWrites } from './client-writes';
import { resourceNotifications } from './notifications';
import { partitionCreation, stateUpdates, topicCreation, topicData, topicDeletion } from './topic-writes';
import { creation, deletion, update, type WriteContext, type WriteGroup } from './write-group';

/** A metadata delta and the image that results from it. */
export interface ImageChange {
  readonly delta: MetadataDelta;
  readonly image: MetadataImage;
}

/**
 * Yields the writes that take the znodes from `delta.base` to `image`. The order is crash-safe: each remaining part has
 * either not started or is finished by the next controller's `recoveryWrites`. Broker registrations are not written,
 * because each broker owns its znode.
 */
export function* changeWrites({ delta, image }: ImageChange, context: WriteContext): Iterable<WriteGroup> {
  for (const id of delta.deletedTopics.keys()) {
    const topic = delta.base.topicById(id);
    if (topic !== undefined) yield* topicDeletion(topic, context);
  }
  for (const [id, partitions] of delta.changedTopics) {
    const before = delta.base.topicById(id);
    const after = image.topicById(id);
    if (after === undefined) continue;
    if (before !== undefined) yield* topicChange({ before, after, partitions }, context);
    else yield* topicCreation(after, image.config({ type: 'TOPIC', name: after.name }), context);
  }
  yield* configChanges({ delta, image }, context);
  yield* clientWrites({ base: delta.base, image, records: delta.clientRecords }, context);
  if (delta.hasChanged('features')) yield [update(FEATURE_PATH, featureBody(image.features()))];
  const first = delta.base.nextProducerId;
  const next = image.nextProducerId;
  if (next === first) return;
  yield [update(PRODUCER_IDS_PATH, producerIdBlockBody({ brokerId: context.controllerId, first, next }))];
}

/**
 * Yields the writes for a changed topic. States are written before the assignment, so that the ISR never contains a
 * non-replica. New partitions are written after it, as in topic creation.
 */
function* topicChange(
  change: { readonly before: TopicImage; readonly after: TopicImage; readonly partitions: ReadonlySet<number> },
  context: WriteContext,
): Iterable<WriteGroup> {
  const { before, after, partitions } = change;
  const added: WriteGroup[] = [];
  let isReassigned = false;
  for (const partition of [...partitions].sort((left, right) => left - right)) {
    const known = before.partition(partition);
    const state = after.partition(partition);
    if (state === undefined) continue;
    const written = { topic: after.name, partition, state };
    if (known === undefined) {
      added.push(partitionCreation(written, context));
    } else {
      isReassigned ||= assignmentText(known) !== assignmentText(state);
      yield stateUpdates(written, known.partitionEpoch, context);
    }
  }
  if (isReassigned || added.length > 0) yield [update(topicPath(after.name), topicData(after))];
  yield* added;
}

function assignmentText({ replicas, addingReplicas, removingReplicas }: PartitionState): string {
  return [replicas, addingReplicas, removingReplicas].join(';');
}

/**
 * Yields the config writes. A topic's config znode exists as long as the topic; any other only while it is not empty.
 */
function* configChanges({ delta, image }: ImageChange, context: WriteContext): Iterable<WriteGroup> {
  for (const resource of delta.changedConfigs) {
    const path = configPath(resource);
    const config = image.config(resource);
    const notified = resourceNotifications(path, context);
    if (resource.type === 'TOPIC') {
      const id = image.topicByName(resource.name)?.id;
      if (id !== undefined && delta.base.topicById(id) !== undefined)
        yield [update(path, configBody(config)), ...notified];
      continue;
    }
    const wasSet = delta.base.config(resource).size > 0;
    if (config.size === 0) {
      if (wasSet) yield [deletion(path), ...notified];
    } else yield [wasSet ? update(path, configBody(config)) : creation(path, configBody(config), context), ...notified];
  }
}
