import type { ReplicationConfig } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTION_TOPIC, type MetadataImage } from '@milena/metadata';

const REPLICATION_FACTOR_KEYS = [
  [OFFSETS_TOPIC, 'offsets.topic.replication.factor', 'offsetsReplicationFactor'],
  [TRANSACTION_TOPIC, 'transaction.state.log.replication.factor', 'transactionStateReplicationFactor'],
  [SHARE_STATE_TOPIC, 'share.coordinator.state.topic.replication.factor', 'shareStateReplicationFactor'],
] as const;

/**
 * One cluster health reason for each internal topic that has fewer replicas than the brokers' configuration specifies. A topic
 * with a replica on every registered broker is not reported, so that a single-broker cluster can be healthy.
 */
export function internalTopicFindings(image: MetadataImage, config: ReplicationConfig): readonly string[] {
  return REPLICATION_FACTOR_KEYS.flatMap(([name, key, field]) => {
    const configured = config[field];
    let actual = Infinity;
    for (const { replicas } of image.topicByName(name)?.partitions() ?? []) actual = Math.min(actual, replicas.length);
    if (actual >= Math.min(configured, image.brokers().length)) return [];
    return [
      `${name} has replication factor ${actual}, but ${key} is ${configured}: reassign its partitions to add replicas`,
    ];
  });
}
