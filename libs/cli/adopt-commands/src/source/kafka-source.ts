import type { BrokerRegistration, MetadataRecord } from '@milena/metadata';
import type { OffsetAndEpoch } from '@milena/model';
import type { VoterEntry } from '@milena/record-batch';
import type { Finding } from '../finding';

/** The metadata of a Kafka cluster, from ZooKeeper or from the KRaft log. */
export interface KafkaSource {
  readonly clusterId: string;
  /** Topics, partitions, configs, ACLs, quotas, SCRAM credentials and producer ids; no features and no brokers. */
  readonly records: readonly MetadataRecord[];
  /** Kafka's feature levels by name. */
  readonly features: ReadonlyMap<string, number>;
  /** The registered brokers; empty in ZooKeeper mode, where a stopped broker has no registration. */
  readonly brokers: readonly Pick<BrokerRegistration, 'id' | 'directoryIds'>[];
  /** The voters of a dynamic quorum; otherwise empty. */
  readonly voters: readonly VoterEntry[];
  /** The end of the metadata log that was read; undefined in ZooKeeper mode. */
  readonly logEnd?: OffsetAndEpoch;
  readonly findings: readonly Finding[];
}
