import type { MetadataRecord, PartitionRecord } from '@milena/metadata';
import { NO_NODE, ZERO_UUID, type Offset, type Uuid } from '@milena/model';
import {
  readLegacyKeyHashBody,
  readPartitionStateBody,
  readTopicBody,
  type PartitionAssignment,
} from '@milena/zookeeper';
import {
  CONFIG_PATHS,
  deletionPath,
  LEGACY_KEY_HASH_PATH,
  partitionsPath,
  statePath,
  topicPath,
  TOPICS_PATH,
} from '../kafka-paths';
import { CorruptZnode, readZnode, type ClusterZnodes } from './cluster-znodes';

/** Leader and ISR state of a partition: everything except its replica assignment. */
type Leadership = Pick<PartitionRecord, 'leader' | 'isr' | 'leaderEpoch' | 'partitionEpoch' | 'leaderRecoveryState'>;

/** Inputs for loading topics, other than the znodes. */
export interface TopicsContext {
  /** Broker epochs of the live brokers, by broker id. */
  readonly liveBrokers: ReadonlyMap<number, Offset>;
  /** Generates an id for a topic that has none. */
  newTopicId(): Uuid;
  /** `delete.topic.enable`. */
  readonly deleteTopicEnable: boolean;
}

/**
 * Yields topic and partition records, skipping deleted topics. Throws `CorruptZnode` for a corrupt topic:
 * if it were skipped, brokers would treat its logs as those of a deleted topic.
 */
export function* topicRecords(znodes: ClusterZnodes, context: TopicsContext): Iterable<MetadataRecord> {
  const topicIds = new Set<Uuid>();
  const legacy = znodes.find(LEGACY_KEY_HASH_PATH);
  const legacyIds = legacy === undefined ? [] : readZnode(legacy, readLegacyKeyHashBody);
  for (const name of znodes.children(TOPICS_PATH)) {
    const path = topicPath(name);
    const znode = znodes.find(path);
    if (znode === undefined || isDeleted(znodes, name, context)) continue;
    const { topicId: storedId, assignment } = readZnode(znode, readTopicBody);
    if (storedId === undefined && hadTopicId(znodes, name))
      throw new CorruptZnode(path, 'topic_id was removed; restore it from partition.metadata in a log of the topic');
    const topicId = storedId ?? context.newTopicId();
    if (topicIds.has(topicId)) throw new CorruptZnode(path, 'duplicate topic id');
    topicIds.add(topicId);
    yield { type: 'TopicRecord', name, topicId, ...(legacyIds.includes(topicId) && { hasLegacyKeyHash: true }) };
    for (const [partitionId, assigned] of assignment.entries()) {
      const directories = assigned.replicas.map(() => ZERO_UUID);
      const leadership = leadershipOf(znodes, statePath(name, partitionId), assigned, context);
      yield { type: 'PartitionRecord', topicId, partitionId, ...assigned, ...leadership, directories };
    }
  }
}

/**
 * Whether a deletion marker applies to the topic. One that is older than the topic does not. As in Kafka, none does if
 * deletion is disabled, unless the deletion has begun, which removes the state of partition 0 first.
 */
function isDeleted(znodes: ClusterZnodes, name: string, { deleteTopicEnable }: TopicsContext): boolean {
  const marker = znodes.find(deletionPath(name));
  if (marker === undefined || marker.stat.czxid < (znodes.find(topicPath(name))?.stat.czxid ?? 0)) return false;
  return deleteTopicEnable || !znodes.has(statePath(name, 0));
}

/**
 * Whether a topic znode without an id was overwritten, as by a tool from before Kafka 2.8 that adds partitions
 * (KAFKA-14190). Brokers would set aside the logs of a topic that gets another id. Every topic with partition znodes has
 * had an id since Milena first started, which is when it created the parent of the group configs.
 */
function hadTopicId(znodes: ClusterZnodes, name: string): boolean {
  const modified = znodes.find(topicPath(name))?.stat.mzxid ?? 0;
  const createdAt = (path: string): number => znodes.find(path)?.stat.czxid ?? Infinity;
  return modified > Math.max(createdAt(partitionsPath(name)), createdAt(CONFIG_PATHS.GROUP));
}

/**
 * Loads the leader and ISR of a partition. A partition without a state znode is new, so its ISR is all its live
 * replicas. If a controller died between writing assignment and state, the two may disagree, so non-replicas are
 * dropped from the ISR. A leader that is offline, or has re-registered since the state was written, is cleared to force
 * an election. A broker that has re-registered may have lost records, so it leaves the ISR, in a new partition epoch, if
 * another member has been alive all the time.
 */
function leadershipOf(
  znodes: ClusterZnodes,
  path: string,
  { replicas }: PartitionAssignment,
  { liveBrokers }: TopicsContext,
): Leadership {
  const znode = znodes.find(path);
  if (znode === undefined) {
    const live = replicas.filter((id) => liveBrokers.has(id));
    const epochs = { leaderEpoch: 0, partitionEpoch: 0, leaderRecoveryState: 'RECOVERED' as const };
    return { leader: live[0] ?? NO_NODE, isr: live.length === 0 ? replicas : live, ...epochs };
  }
  const state = readZnode(znode, readPartitionStateBody);
  const members = state.isr.filter((id) => replicas.includes(id));
  const { mzxid, version } = znode.stat;
  const survivors = members.filter((id) => (liveBrokers.get(id) ?? Infinity) < mzxid);
  const isr = members.filter((id) => survivors.length === 0 || survivors.includes(id) || !liveBrokers.has(id));
  const partitionEpoch = isr.length < members.length ? version + 1 : version;
  return { ...state, isr, leader: survivors.includes(state.leader) ? state.leader : NO_NODE, partitionEpoch };
}
