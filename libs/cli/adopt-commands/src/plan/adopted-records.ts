import type { ServerConfig } from '@milena/config-schema';
import { SUPPORTED_FEATURES, type BrokerRegistration, type MetadataRecord } from '@milena/metadata';
import { ZERO_UUID, type Uuid } from '@milena/model';
import { blocker, note, type Finding } from '../finding';
import type { KafkaSource } from '../source/kafka-source';
import { adoptedPartition } from './adopted-partition';
import { ADOPTED_BROKER_EPOCH } from './adoption-plan';
import { dynamicConfigFinding } from './dynamic-config-finding';

/** Features whose levels only govern Milena's own metadata log. The others keep Kafka's level, so that undo works. */
const OWN_FEATURES = ['metadata.version', 'acl.version', 'znodes.version', 'remote.storage.version', 'mirror.version'];

/** A broker that has a configuration file. */
export type ConfiguredBroker = Pick<BrokerRegistration, 'id' | 'listeners' | 'rack'>;

/** Converts Kafka's metadata to the records of the first snapshot, and reports what does not carry over. */
export function adoptedRecords(
  source: KafkaSource,
  brokers: readonly ConfiguredBroker[],
  server?: ServerConfig,
): { readonly records: readonly MetadataRecord[]; readonly findings: readonly Finding[] } {
  const records = [...featureRecords(source), ...brokers.map((broker) => registration(broker, source))];
  const findings = [...featureFindings(source)];
  const topics = new Map<Uuid, string>();
  const unconfigured = new Set<number>();
  for (const record of source.records) {
    if (record.type === 'TopicRecord') topics.set(record.topicId, record.name);
    if (record.type === 'PartitionRecord') {
      const partition = adoptedPartition(record);
      const name = `${topics.get(record.topicId)}-${record.partitionId}`;
      if (partition.isr.length === 0)
        findings.push(blocker(`partition ${name} has no in-sync replica; run Kafka until the partition has a leader`));
      for (const id of record.replicas) unconfigured.add(id);
      records.push(partition);
      continue;
    }
    const finding = record.type === 'ConfigRecord' ? dynamicConfigFinding(record, server) : undefined;
    if (finding === undefined) records.push(record);
    else findings.push(finding);
  }
  for (const { id } of brokers) unconfigured.delete(id);
  for (const id of unconfigured)
    findings.push(blocker(`broker ${id} has replicas; add its configuration file with --config`));
  return { records, findings };
}

function featureRecords({ features }: KafkaSource): readonly MetadataRecord[] {
  return SUPPORTED_FEATURES.flatMap(({ name, maxLevel }) => {
    const featureLevel = OWN_FEATURES.includes(name) ? maxLevel : Math.min(features.get(name) ?? 0, maxLevel);
    return featureLevel === 0 ? [] : [{ type: 'FeatureLevelRecord', name, featureLevel }];
  });
}

function* featureFindings({ features }: KafkaSource): Iterable<Finding> {
  for (const [name, level] of features) {
    const supported = SUPPORTED_FEATURES.find((feature) => feature.name === name);
    if (supported === undefined) yield note(`the feature ${name} is not supported and is left out`);
    else if (level > supported.maxLevel && !OWN_FEATURES.includes(name))
      yield blocker(`the feature ${name} is at level ${level}, and Milena supports up to ${supported.maxLevel}`);
  }
}

/**
 * Registers a broker as after a clean shutdown. The controller would treat a broker without a registration as one that
 * may have lost records, and would not elect it from the ELR (KIP-966).
 */
function registration({ id, ...broker }: ConfiguredBroker, source: KafkaSource): MetadataRecord {
  return {
    type: 'RegisterBrokerRecord',
    brokerId: id,
    ...broker,
    brokerEpoch: ADOPTED_BROKER_EPOCH,
    incarnationId: ZERO_UUID,
    features: SUPPORTED_FEATURES,
    fenced: true,
    inControlledShutdown: true,
    logDirectories: source.brokers.find((each) => each.id === id)?.directoryIds ?? [],
  };
}
