import { aclZnodeProblem, type MetadataRecord } from '@milena/metadata';

/** The level of Kafka's `metadata.version`, or `ZOOKEEPER_LEVEL`. */
export type KafkaLevel = number;

/** The `KafkaLevel` of a cluster in ZooKeeper mode, which has no `metadata.version`. */
export const ZOOKEEPER_LEVEL: KafkaLevel = 0;

/** The levels from which Kafka knows a setting: 3.5-IV2, 3.7-IV0, 4.0-IV0, 4.1-IV0 and 4.4-IV1. */
export const FIRST_LEVEL = { scram: 11, clientMetrics: 15, groupConfigs: 22, twoPhaseCommit: 26, cidrHosts: 32 };

/** Continues a sentence about an ACL or a credential that Kafka cannot store or enforce; undefined if Kafka can. */
export function unsupportedByKafka(record: MetadataRecord, level: KafkaLevel): string | undefined {
  const needs = (first: KafkaLevel): string | undefined =>
    level < first ? `needs Kafka's metadata.version ${first}, and Kafka has ${level}` : undefined;
  if (record.type === 'UserScramCredentialRecord')
    return level === ZOOKEEPER_LEVEL ? undefined : needs(FIRST_LEVEL.scram);
  if (record.type !== 'AccessControlEntryRecord') return undefined;
  if (level === ZOOKEEPER_LEVEL) {
    const problem = aclZnodeProblem(record);
    return problem && `cannot be stored (${problem})`;
  }
  if (record.host.includes('/')) return needs(FIRST_LEVEL.cidrHosts);
  return record.operation === 'TWO_PHASE_COMMIT' ? needs(FIRST_LEVEL.twoPhaseCommit) : undefined;
}
