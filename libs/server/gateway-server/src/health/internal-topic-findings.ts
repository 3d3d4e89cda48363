import { OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTION_TOPIC, type MetadataImage } from '@milena/metadata';
import { topicName } from '../requests/resource-name';
import type { BrokerReports, Finding } from './finding';

const REPLICATION_FACTOR_KEYS = [
  [OFFSETS_TOPIC, 'offsets.topic.replication.factor', 'offsetsReplicationFactor'],
  [TRANSACTION_TOPIC, 'transaction.state.log.replication.factor', 'transactionStateReplicationFactor'],
  [SHARE_STATE_TOPIC, 'share.coordinator.state.topic.replication.factor', 'shareStateReplicationFactor'],
] as const;

/**
 * Describes each internal topic that has fewer replicas than the configuration of every responding broker specifies. A
 * topic with a replica on every registered broker is not reported, so that a single-broker cluster can be healthy.
 */
export function internalTopicFindings(image: MetadataImage, reports: BrokerReports): readonly Finding[] {
  if (reports.size === 0) return [];
  return REPLICATION_FACTOR_KEYS.flatMap(([name, key, field]): readonly Finding[] => {
    const configured = Math.min(...[...reports.values()].map((report) => report[field]));
    const possible = Math.min(configured, image.brokers().length);
    let actual = Infinity;
    for (const { replicas } of image.topicByName(name)?.partitions() ?? []) actual = Math.min(actual, replicas.length);
    if (actual >= possible) return [];
    return [
      {
        code: 'INTERNAL_TOPIC_REPLICATION',
        problem: `Topic ${name} has replication factor ${actual}, but ${key} is ${configured}.`,
        action: `Run \`milena topic set-replication-factor ${name} ${possible}\`.`,
        resources: [topicName(name)],
      },
    ];
  });
}
