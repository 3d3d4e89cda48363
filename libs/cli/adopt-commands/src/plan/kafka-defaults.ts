import { serverKey } from '@milena/config-schema';
import { note, type Finding } from '../finding';
import type { KafkaSource } from '../source/kafka-source';
import type { KafkaMajorVersion } from './adoption-plan';
import type { KafkaNode } from './kafka-node';

/** A config whose default in Kafka differs from Milena's. */
interface KafkaDefault {
  readonly key: string;
  readonly value: string;
  /** The last major version with this default. */
  readonly upTo: KafkaMajorVersion;
}

const INT_MAX = '2147483647';
const LONG_MAX = '9223372036854775807';
/** The level of `metadata.version` 4.0-IV0. */
const FIRST_METADATA_VERSION_OF_4 = 22;

/** Defaults that the new files state, because Milena's would reject what Kafka accepted from its clients. */
const CARRIED_OVER: readonly KafkaDefault[] = [
  { key: 'log.message.timestamp.after.max.ms', value: LONG_MAX, upTo: 3 },
  { key: 'max.connections', value: INT_MAX, upTo: 4 },
  { key: 'max.connections.per.ip', value: INT_MAX, upTo: 4 },
];

/** Defaults that give way to Milena's: they concern only the nodes, or features that were a preview in Kafka. */
const REPLACED: readonly KafkaDefault[] = [
  { key: 'broker.heartbeat.interval.ms', value: '2000', upTo: 4 },
  { key: 'metadata.max.idle.interval.ms', value: '500', upTo: 4 },
  { key: 'metadata.max.retention.bytes', value: '-1 in early 3.x versions', upTo: 3 },
  { key: 'replica.reassignment.max.bytes.per.second', value: 'no limit', upTo: 4 },
  {
    key: 'group.coordinator.rebalance.protocols',
    value: 'classic in 3.x, without streams in early 4.x versions',
    upTo: 4,
  },
  { key: 'group.consumer.assignors', value: 'Java classes', upTo: 3 },
  { key: 'group.consumer.migration.policy', value: 'disabled', upTo: 3 },
  { key: 'group.share.partition.max.record.locks', value: '200 up to 4.0', upTo: 4 },
];

/**
 * Infers the major version from the metadata. Kafka 4 counts as 3 until its `metadata.version` is upgraded, which only
 * carries over a more permissive default.
 */
export function kafkaMajorVersion({ features }: Pick<KafkaSource, 'features'>): KafkaMajorVersion {
  return (features.get('metadata.version') ?? 0) >= FIRST_METADATA_VERSION_OF_4 ? 4 : 3;
}

/** The entries that a broker's new file needs, unless it sets these keys, to accept what Kafka accepted. */
export function carriedOverDefaults(version: KafkaMajorVersion): readonly KafkaDefault[] {
  return CARRIED_OVER.filter(({ upTo }) => version <= upTo);
}

/** Names each default that differs from Milena's, unless `isSet` for every node that the key concerns. */
export function defaultFindings(
  nodes: readonly KafkaNode[],
  version: KafkaMajorVersion,
  isSet: (node: KafkaNode, key: string) => boolean,
): readonly Finding[] {
  const applies = ({ key, upTo }: KafkaDefault): boolean =>
    version <= upTo && nodes.some((node) => isConcerned(node, key) && !isSet(node, key));
  const ownDefault = (key: string) => serverKey(key)?.default;
  return [
    ...CARRIED_OVER.filter(applies).map(({ key, value }) =>
      note(`${key} keeps Kafka's default (${value}) in the new files; Milena's default is ${ownDefault(key)}`),
    ),
    ...REPLACED.filter(applies).map(({ key, value }) =>
      note(`${key} changes from Kafka's default (${value}) to Milena's (${ownDefault(key)})`),
    ),
  ];
}

function isConcerned({ isBroker, isController, zookeeperConnect }: KafkaNode, key: string): boolean {
  const scope = serverKey(key)?.scope;
  if (scope === 'controller') return isController || zookeeperConnect !== undefined;
  return isBroker || scope !== 'broker';
}
