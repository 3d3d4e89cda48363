import type { MetadataRecord, RegisterBrokerRecord } from '@milena/metadata';
import { NO_OFFSET, type Uuid } from '@milena/model';
import { BROKERS_PATH } from '../kafka-paths';
import { aclRecords } from './acl-records';
import { CorruptZnode, tryReadZnode, type ClusterZnodes } from './cluster-znodes';
import { entityRecords, entityZnodes } from './entity-records';
import { registeredBroker } from './registered-broker';
import { configRecords, featureRecords, producerIdRecords } from './setting-records';
import { topicRecords } from './topic-records';

/** Cluster metadata loaded from ZooKeeper. */
export interface LoadedCluster {
  /** The metadata as snapshot records. */
  readonly records: readonly MetadataRecord[];
  /**
   * Corrupt znodes that were skipped. Such a broker counts as offline, such a config or quota falls back to the
   * defaults, and such a SCRAM credential authenticates no client.
   */
  readonly leftOut: readonly CorruptZnode[];
}

/**
 * Converts the znodes that a new controller read into metadata records. A change that the previous controller left
 * incomplete is loaded as either complete or never started; `recoveryWrites` must make ZooKeeper match before
 * anything else is written or pushed. Throws `CorruptZnode` for essential metadata: topics, feature levels, producer
 * ids, ACLs.
 */
export function loadCluster(
  znodes: ClusterZnodes,
  newTopicId: () => Uuid,
  { deleteTopicEnable = true } = {},
): LoadedCluster {
  const leftOut: CorruptZnode[] = [];
  const intact = <Item extends object>(items: Iterable<Item | CorruptZnode>): readonly Item[] => {
    const retained: Item[] = [];
    for (const item of items) {
      if (item instanceof CorruptZnode) leftOut.push(item);
      else retained.push(item);
    }
    return retained;
  };
  const brokers = intact(brokersIn(znodes));
  const liveBrokers = new Map(brokers.map(({ brokerId, brokerEpoch = NO_OFFSET }) => [brokerId, brokerEpoch]));
  const topics = [...topicRecords(znodes, { liveBrokers, newTopicId, deleteTopicEnable })];
  const topicNames = new Set(topics.flatMap((record) => (record.type === 'TopicRecord' ? [record.name] : [])));
  const configs = intact(configRecords(znodes, (name) => topicNames.has(name))).flat();
  const clients = [...intact([...entityZnodes(znodes)].flatMap(entityRecords)), ...aclRecords(znodes)];
  return {
    records: [...featureRecords(znodes), ...brokers, ...topics, ...configs, ...clients, ...producerIdRecords(znodes)],
    leftOut,
  };
}

function* brokersIn(znodes: ClusterZnodes): Iterable<RegisterBrokerRecord | CorruptZnode> {
  for (const id of znodes.children(BROKERS_PATH)) {
    const znode = znodes.find(`${BROKERS_PATH}/${id}`);
    if (znode !== undefined) yield tryReadZnode(() => registeredBroker(znode));
  }
}
