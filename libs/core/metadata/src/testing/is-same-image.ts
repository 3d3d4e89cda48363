import { encodeMetadataRecord } from '../codec/metadata-record-codec';
import { brokerRecord, controllerRecord, znodeRecords } from '../image-records';
import type { MetadataImage } from '../metadata-image';
import type { MetadataRecord } from '../metadata-record';
import { isSameZkMigration } from '../migration/zk-migration';
import { isSamePartitionState } from '../partition-state';
import { haveSameBalancing, haveSameClients, isSameConfig } from '../image-changes';

/**
 * Whether two images have the same offset and equal contents. An open transaction is excluded. Equivalent to comparing
 * their `imageDigest`, but cheaper.
 */
export function isSameImage({ settled: left }: MetadataImage, { settled: right }: MetadataImage): boolean {
  return (
    left.provenance.offset === right.provenance.offset &&
    left.provenance.epoch === right.provenance.epoch &&
    left.nextProducerId === right.nextProducerId &&
    left.deletedTopics.equals(right.deletedTopics) &&
    areSameNodes(left.brokers(), right.brokers(), brokerRecord) &&
    areSameNodes(left.controllers(), right.controllers(), controllerRecord) &&
    JSON.stringify(left.features()) === JSON.stringify(right.features()) &&
    isSameZkMigration(left.zkMigration, right.zkMigration) &&
    haveSameConfigs(left, right) &&
    haveSameClients(left, right) &&
    haveSameZnodes(left, right) &&
    haveSameBalancing(left, right) &&
    haveSameTopics(left, right)
  );
}

function areSameNodes<Node>(
  left: readonly Node[],
  right: readonly Node[],
  recordOf: (node: Node) => MetadataRecord,
): boolean {
  if (left.length !== right.length) return false;
  const pairs = left.map((node, index) => [node, right[index] as Node] as const);
  // Equal JSON implies equal nodes. If the JSON differs, possibly only in key order, compare the encoded records.
  return pairs.every(
    ([one, other]) =>
      JSON.stringify(one) === JSON.stringify(other) ||
      encodeMetadataRecord(recordOf(one)).equals(encodeMetadataRecord(recordOf(other))),
  );
}

function haveSameConfigs(left: MetadataImage, right: MetadataImage): boolean {
  const resources = [...right.configuredResources()];
  return (
    resources.length === [...left.configuredResources()].length &&
    resources.every((resource) => isSameConfig(left.config(resource), right.config(resource)))
  );
}

/**
 * Whether two images have equal znodes. Images usually share unchanged parts, so comparing references mostly suffices.
 */
function haveSameZnodes(left: MetadataImage, right: MetadataImage): boolean {
  if (left.znodes === right.znodes) return true;
  const encoded = ({ znodes }: MetadataImage): Buffer =>
    Buffer.concat([...znodeRecords(znodes)].map((record) => encodeMetadataRecord(record)));
  return encoded(left).equals(encoded(right));
}

function haveSameTopics(left: MetadataImage, right: MetadataImage): boolean {
  if (left.topicCount !== right.topicCount) return false;
  for (const topic of right.topics()) {
    const other = left.topicById(topic.id);
    if (other?.name !== topic.name || other.partitionCount !== topic.partitionCount) return false;
    let index = 0;
    for (const state of topic.partitions()) {
      const known = other.partition(index++);
      if (known === undefined || !isSamePartitionState(known, state)) return false;
    }
  }
  return true;
}
