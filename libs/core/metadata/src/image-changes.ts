import type { Uuid } from '@milena/model';
import type { BrokerRegistration } from './broker-registration';
import { encodeMetadataRecord } from './codec/metadata-record-codec';
import { configResourceKey, type ConfigResource } from './config-resource';
import type { ControllerRegistration } from './controller-registration';
import { partRecords } from './image-records';
import type { ImageParts, MetadataImage, ResourceConfig } from './metadata-image';
import type { MirrorPartition } from './mirror/mirror-topic';
import { isSamePartitionState } from './partition-state';
import { brokerRecord, controllerRecord } from './records/node-record-types';
import type { TopicImage } from './topic-image';
import type { ZnodeEvent } from './znodes/stored-znode';
import { znodeDifferences } from './znodes/znode-differences';

/** The differences between two images, in the form that a MetadataDelta reports. */
export interface ImageChanges {
  readonly brokers: ReadonlySet<number>;
  readonly controllers: ReadonlySet<number>;
  readonly topics: ReadonlyMap<Uuid, ReadonlySet<number>>;
  readonly deletedTopics: ReadonlyMap<Uuid, string>;
  readonly remoteLogs: ReadonlyMap<Uuid, ReadonlySet<number>>;
  readonly mirrorTopics: ReadonlySet<Uuid>;
  readonly configs: readonly ConfigResource[];
  readonly znodes: readonly ZnodeEvent[];
}

/** Compares the nodes, topics, remote logs, mirror topics, configs and znodes of two images. */
export function imageChanges(before: MetadataImage, after: MetadataImage): ImageChanges {
  const bytesOfBroker = (broker: BrokerRegistration) => encodeMetadataRecord(brokerRecord(broker));
  const bytesOfController = (controller: ControllerRegistration) => encodeMetadataRecord(controllerRecord(controller));
  return {
    brokers: changedNodes(before.brokers(), after.brokers(), bytesOfBroker),
    controllers: changedNodes(before.controllers(), after.controllers(), bytesOfController),
    ...topicChanges(before, after),
    remoteLogs: remoteLogChanges(before, after),
    mirrorTopics: mirrorTopicChanges(before, after),
    configs: configChanges(before, after),
    znodes: znodeDifferences(before.znodes, after.znodes),
  };
}

function changedNodes<Node extends { readonly id: number }>(
  before: readonly Node[],
  after: readonly Node[],
  bytesOf: (node: Node) => Buffer,
): ReadonlySet<number> {
  const former = new Map(before.map((node) => [node.id, node]));
  const changed = new Set<number>();
  for (const node of after) {
    const known = former.get(node.id);
    if (known === undefined || !bytesOf(known).equals(bytesOf(node))) changed.add(node.id);
    former.delete(node.id);
  }
  for (const id of former.keys()) changed.add(id);
  return changed;
}

function topicChanges(before: MetadataImage, after: MetadataImage): Pick<ImageChanges, 'topics' | 'deletedTopics'> {
  const topics = new Map<Uuid, ReadonlySet<number>>();
  /** Partition index sets of new topics, cached by partition count, so a million equal topics share one set. */
  const allOf = new Map<number, ReadonlySet<number>>();
  for (const topic of after.topics()) {
    const { id, partitionCount } = topic;
    const known = before.topicById(id);
    if (known !== undefined) {
      const changed = changedPartitions(known, topic);
      if (changed.size > 0) topics.set(id, changed);
      continue;
    }
    const all = allOf.get(partitionCount) ?? new Set(Array.from({ length: partitionCount }, (_, index) => index));
    allOf.set(partitionCount, all);
    topics.set(id, all);
  }
  const deletedTopics = new Map<Uuid, string>();
  for (const { id, name } of before.topics()) if (after.topicById(id) === undefined) deletedTopics.set(id, name);
  return { topics, deletedTopics };
}

function changedPartitions(before: TopicImage, after: TopicImage): ReadonlySet<number> {
  const changed = new Set<number>();
  let index = 0;
  for (const state of after.partitions()) {
    const known = before.partition(index);
    if (known === undefined || !isSamePartitionState(known, state)) changed.add(index);
    index += 1;
  }
  return changed;
}

function remoteLogChanges(before: MetadataImage, after: MetadataImage): ImageChanges['remoteLogs'] {
  const changed = new Map<Uuid, Set<number>>();
  for (const { topicId, partition, state } of after.remoteLogs()) {
    if (before.remoteLog(topicId, partition)?.version !== state.version)
      changed.set(topicId, (changed.get(topicId) ?? new Set<number>()).add(partition));
  }
  return changed;
}

function mirrorTopicChanges(before: MetadataImage, after: MetadataImage): ReadonlySet<Uuid> {
  const changed = new Set<Uuid>();
  for (const { topicId, version } of after.mirrorTopics.values()) {
    const encoded = (partitionId: number, state: MirrorPartition) =>
      encodeMetadataRecord({ type: 'MirrorPartitionRecord', topicId, partitionId, ...state });
    const isSame =
      before.mirrorTopic(topicId)?.version === version &&
      [...after.mirrorPartitions(topicId)].every(([index, state]) => {
        const known = before.mirrorPartition(topicId, index);
        return known !== undefined && encoded(index, known).equals(encoded(index, state));
      });
    if (!isSame) changed.add(topicId);
  }
  return changed;
}

function configChanges(before: MetadataImage, after: MetadataImage): ConfigResource[] {
  const changed = new Map<string, ConfigResource>();
  for (const resource of after.configuredResources()) {
    if (!isSameConfig(before.config(resource), after.config(resource))) {
      changed.set(configResourceKey(resource), resource);
    }
  }
  for (const resource of before.configuredResources()) {
    if (after.config(resource).size > 0) continue;
    const isGone = resource.type === 'TOPIC' && after.topicByName(resource.name) === undefined;
    if (!isGone) changed.set(configResourceKey(resource), resource);
  }
  return [...changed.values()];
}

function isSameConfig(left: ResourceConfig, right: ResourceConfig): boolean {
  return left.size === right.size && [...left].every(([name, value]) => right.get(name) === value);
}

/** Whether one part is equal in two images. Encodes the part unless the images share it. */
export function isSamePart(left: MetadataImage, right: MetadataImage, name: keyof ImageParts): boolean {
  const encoded = (image: MetadataImage) => Buffer.concat([...partRecords(image, name)].map(encodeMetadataRecord));
  return left.contents()[name] === right.contents()[name] || encoded(left).equals(encoded(right));
}
