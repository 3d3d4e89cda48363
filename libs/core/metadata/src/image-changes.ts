import type { Uuid } from '@milena/model';
import { balancingRecords } from './balancing/balancing-image';
import type { BrokerRegistration } from './broker-registration';
import { encodeMetadataRecord } from './codec/metadata-record-codec';
import { configResourceKey, type ConfigResource } from './config-resource';
import type { ControllerRegistration } from './controller-registration';
import { brokerRecord, controllerRecord, clientRecords } from './image-records';
import type { MetadataImage, ResourceConfig } from './metadata-image';
import { isSameZkMigration } from './migration/zk-migration';
import { isSamePartitionState } from './partition-state';
import type { TopicImage } from './topic-image';
import type { ZnodeEvent } from './znodes/stored-znode';
import { znodeDifferences } from './znodes/znode-differences';

/** The differences between two images, in the form that a MetadataDelta reports. */
export interface ImageChanges {
  readonly brokers: ReadonlySet<number>;
  readonly controllers: ReadonlySet<number>;
  readonly topics: ReadonlyMap<Uuid, ReadonlySet<number>>;
  readonly deletedTopics: ReadonlyMap<Uuid, string>;
  readonly configs: readonly ConfigResource[];
  readonly features: boolean;
  readonly clients: boolean;
  readonly balancing: boolean;
  readonly zkMigration: boolean;
  readonly znodes: readonly ZnodeEvent[];
}

/** Compares the complete contents of two images, ignoring their offsets. */
export function imageChanges(before: MetadataImage, after: MetadataImage): ImageChanges {
  const bytesOfBroker = (broker: BrokerRegistration) => encodeMetadataRecord(brokerRecord(broker));
  const bytesOfController = (controller: ControllerRegistration) => encodeMetadataRecord(controllerRecord(controller));
  return {
    brokers: changedNodes(before.brokers(), after.brokers(), bytesOfBroker),
    controllers: changedNodes(before.controllers(), after.controllers(), bytesOfController),
    ...topicChanges(before, after),
    configs: configChanges(before, after),
    features: JSON.stringify(before.features()) !== JSON.stringify(after.features()),
    clients: !haveSameClients(before, after),
    balancing: !haveSameBalancing(before, after),
    zkMigration: !isSameZkMigration(before.zkMigration, after.zkMigration),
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

/** Whether two configs have the same keys and values. */
export function isSameConfig(left: ResourceConfig, right: ResourceConfig): boolean {
  return left.size === right.size && [...left].every(([name, value]) => right.get(name) === value);
}

/** Whether two images have equal client quotas, SCRAM credentials and ACLs. */
export function haveSameClients(left: MetadataImage, right: MetadataImage): boolean {
  const one = left.contents();
  const other = right.contents();
  if ((['clientQuotas', 'scramCredentials', 'acls'] as const).every((part) => one[part] === other[part])) return true;
  const encoded = (image: MetadataImage): Buffer => Buffer.concat([...clientRecords(image)].map(encodeMetadataRecord));
  return encoded(left).equals(encoded(right));
}

/** Whether two images have equal broker modes and an equal balance. */
export function haveSameBalancing(left: MetadataImage, right: MetadataImage): boolean {
  const encoded = (image: MetadataImage): Buffer =>
    Buffer.concat([...balancingRecords(image.contents().balancing)].map(encodeMetadataRecord));
  return left.contents().balancing === right.contents().balancing || encoded(left).equals(encoded(right));
}
