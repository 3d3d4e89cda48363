import { topicName } from '@milena/admin-api';
import {
  isInternalTopic,
  machineOf,
  OFFSETS_TOPIC,
  SHARE_STATE_TOPIC,
  TRANSACTION_TOPIC,
  type MetadataImage,
  type TopicImage,
} from '@milena/metadata';
import { shellWord } from '@milena/model';
import type { RegistryInstance } from '@milena/schema-registry-client';
import { agreeing, named, type BrokerReports, type Finding, type NodeReport } from './finding';

const RECOMMENDED_FACTOR = 3;

const REPLICATION_FACTOR_KEYS = [
  [OFFSETS_TOPIC, 'offsets.topic.replication.factor', 'offsetsReplicationFactor'],
  [TRANSACTION_TOPIC, 'transaction.state.log.replication.factor', 'transactionStateReplicationFactor'],
  [SHARE_STATE_TOPIC, 'share.coordinator.state.topic.replication.factor', 'shareStateReplicationFactor'],
] as const;

/** Describes the topics that have too few replicas. */
export function replicationFactorFindings(
  image: MetadataImage,
  reports: BrokerReports,
  nodes: readonly NodeReport[],
  registries: readonly RegistryInstance[],
): readonly Finding[] {
  const ofInternal = internalTopicFindings(image, configuredFactors(reports, registries));
  const reported = ofInternal.flatMap(({ resources }) => resources);
  const single = [...image.topics()]
    .filter((topic) => replicationFactor(topic) === 1 && !acceptsOneReplica(image, topic.name))
    .flatMap(({ name }) => (reported.includes(topicName(name)) ? [] : [name]));
  return [...ofInternal, ...singleReplicaFindings(single.sort(), stayingMachineCount(image), nodes)];
}

/** The fewest replicas of any partition, without those that a reassignment is still copying. */
function replicationFactor(topic: TopicImage): number {
  let fewest = Infinity;
  for (const { replicas, addingReplicas } of topic.partitions())
    fewest = Math.min(fewest, replicas.length - addingReplicas.length);
  return fewest;
}

/** A second replica on the same machine is no remedy, so the advised replication factors count machines. */
function stayingMachineCount(image: MetadataImage): number {
  const staying = image.brokers().filter(({ id }) => image.brokerMode(id)?.mode !== 'DECOMMISSIONING');
  return new Set(staying.map(machineOf)).size;
}

/** Whether the topic's own config states that one copy is enough. The config of an internal topic is set by a broker. */
function acceptsOneReplica(image: MetadataImage, name: string): boolean {
  return !isInternalTopic(name) && Number(image.configValue({ type: 'TOPIC', name }, 'min.insync.replicas')) === 1;
}

function singleReplicaFindings(
  topics: readonly string[],
  machineCount: number,
  nodes: readonly NodeReport[],
): readonly Finding[] {
  if (topics.length === 0 || machineCount < 2) return [];
  const factor = Math.min(RECOMMENDED_FACTOR, machineCount);
  const topic = (topics.length === 1 ? topics[0] : undefined) ?? 'TOPIC';
  const isDefault = nodes
    .flatMap(({ replicationSettings }) => replicationSettings)
    .some(({ key, value }) => key === 'default.replication.factor' && value === '1');
  // The dry run warns if producers would be rejected during the copy, as they are with min.insync.replicas=2.
  const command = `milena topic set-replication-factor ${shellWord(topic)} ${factor}`;
  const sentences = [
    `${agreeing(topics.length, 'Check', 'For each topic, check')} the warnings of \`${command} --dry-run\`, then run \`${command} --wait\`.`,
    isDefault && `For new topics, set \`default.replication.factor=${factor}\` on all controllers and brokers.`,
    !topics.every(isInternalTopic) &&
      `If one copy is intended, state that with \`milena config set topic ${shellWord(topic)} min.insync.replicas=1\`.`,
  ];
  return [
    {
      code: 'SINGLE_REPLICA_TOPICS',
      problem:
        `${named('Topic', topics)} ${agreeing(topics.length, 'has', 'have')} only one replica, although the cluster ` +
        `has brokers on ${machineCount} machines. Such a partition is offline while its broker restarts, and is lost with its disk.`,
      action: sentences.filter((sentence) => sentence !== false).join(' '),
      resources: topics.map(topicName),
    },
  ];
}

/** An internal topic, the key that sets its replication factor, and the lowest value that a responding node reports. */
type ConfiguredFactor = readonly [topic: string, key: string, configured: number];

function configuredFactors(
  reports: BrokerReports,
  registries: readonly RegistryInstance[],
): readonly ConfiguredFactor[] {
  const ofBrokers = (reports.size === 0 ? [] : REPLICATION_FACTOR_KEYS).map(
    ([name, key, field]) => [name, key, Math.min(...[...reports.values()].map((report) => report[field]))] as const,
  );
  const [lowest] = registries
    .flatMap(({ status }) => (status.ok ? [status.value] : []))
    .sort((left, right) => left.replicationFactor - right.replicationFactor);
  if (lowest === undefined) return ofBrokers;
  return [...ofBrokers, [lowest.topic, 'schema.registry.topic.replication.factor', lowest.replicationFactor]];
}

/**
 * Describes each internal topic that has fewer replicas than configured. A topic with a replica on every registered
 * machine is not reported, so that a cluster on one machine can be healthy.
 */
function internalTopicFindings(image: MetadataImage, factors: readonly ConfiguredFactor[]): readonly Finding[] {
  return factors.flatMap(([name, key, configured]): readonly Finding[] => {
    const possible = Math.min(configured, stayingMachineCount(image));
    const topic = image.topicByName(name);
    const actual = topic === undefined ? Infinity : replicationFactor(topic);
    if (actual >= possible) return [];
    return [
      {
        code: 'INTERNAL_TOPIC_REPLICATION',
        problem: `Topic ${name} has replication factor ${actual}, but ${key} is ${configured}.`,
        action: `Run \`milena topic set-replication-factor ${shellWord(name)} ${shellWord(possible)} --wait\`.`,
        resources: [topicName(name)],
      },
    ];
  });
}
