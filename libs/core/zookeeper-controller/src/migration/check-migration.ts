import { unlessMalformed } from '@milena/bytes';
import type { MetadataRecord, RegisterBrokerRecord } from '@milena/metadata';
import { uuidFromBytes, type Uuid } from '@milena/model';
import { readClusterIdBody } from '@milena/zookeeper';
import { CLUSTER_ID_PATH, DELETIONS_PATH, MIGRATION_PATH } from '../kafka-paths';
import type { ClusterZnodes } from '../load/cluster-znodes';
import { copyCluster } from './copy-cluster';
import { findingsOf, type MigrationFinding } from './migration-finding';
import {
  controllerEpochIn,
  migrationIn,
  NO_CONTROLLER_EPOCH,
  otherAttemptError,
  UNLOADED_PATHS,
  type MigrationZnodes,
} from './migration-znodes';

/** The KRaft quorum that is to take the cluster over. */
interface MigratingQuorum {
  readonly clusterId: string;
  readonly migrationId: string;
  readonly controllerIds: readonly number[];
}

/** The result of a dry run of the load. */
export interface MigrationCheck {
  /** The id with which the controllers must be formatted; undefined if ZooKeeper holds no cluster. */
  readonly clusterId: string | undefined;
  /** The brokers that are live or have a replica, sorted. */
  readonly brokerIds: readonly number[];
  readonly liveBrokers: readonly RegisterBrokerRecord[];
  readonly topicCount: number;
  readonly partitionCount: number;
  /** Blockers first. */
  readonly findings: readonly MigrationFinding[];
}

/** A field of the text in which Apache Kafka's PasswordEncoder stores a dynamic password config. */
const ENCRYPTED_PASSWORD = /(^|,)encryptedPassword:/;

/** Checks whether the cluster in ZooKeeper can be migrated. Without `quorum`, any migration in progress is a blocker. */
export function checkMigration(input: {
  readonly znodes: MigrationZnodes;
  readonly cluster: ClusterZnodes;
  readonly quorum?: MigratingQuorum;
}): MigrationCheck {
  const { znodes, cluster, quorum } = input;
  const clusterId = unlessMalformed(() => readClusterIdBody(znodes.get(CLUSTER_ID_PATH)?.data));
  const copy = copyCluster(cluster, placeholderIds());
  const records = copy.ok ? copy.value.records : [];
  const liveBrokers = records.filter((record) => record.type === 'RegisterBrokerRecord');
  const partitions = records.filter((record) => record.type === 'PartitionRecord');
  const live = new Set(liveBrokers.map(({ brokerId }) => brokerId));
  const all = new Set(live);
  for (const { replicas } of partitions) for (const id of replicas) all.add(id);
  const brokerIds = [...all].sort((left, right) => left - right);
  const corrupt = (copy.ok ? copy.value.leftOut : [copy.error]).map(
    ({ message }) => `${message}; fix or delete the znode`,
  );
  const otherAttempt = otherAttemptError(znodes, quorum?.migrationId);
  // A broker that another migration has moved to KRaft mode runs without a registration in ZooKeeper.
  const offline = brokerIds
    .filter((id) => otherAttempt === undefined && !live.has(id))
    .map((id) => `broker ${id} has replicas and is offline; start it, or reassign its replicas`);
  const conflicts = (quorum?.controllerIds ?? [])
    .filter((id) => all.has(id))
    .map((id) => `controller ${id} has the id of a broker; format the controllers again with unused node ids`);
  const findings = [
    ...findingsOf('BLOCKER', 'WRONG_CLUSTER', [clusterError(znodes, clusterId, quorum)]),
    ...findingsOf('BLOCKER', 'OTHER_MIGRATION', [otherAttempt]),
    ...findingsOf('BLOCKER', 'NODE_ID_CONFLICT', conflicts),
    ...findingsOf('BLOCKER', 'CORRUPT_ZNODE', corrupt),
    ...findingsOf('BLOCKER', 'ENCRYPTED_PASSWORD', records.flatMap(passwordErrors)),
    ...findingsOf('BLOCKER', 'BROKER_OFFLINE', offline),
    ...warnings(znodes, cluster),
  ];
  const topicCount = records.filter(({ type }) => type === 'TopicRecord').length;
  return { clusterId, brokerIds, liveBrokers, topicCount, partitionCount: partitions.length, findings };
}

function clusterError(
  znodes: MigrationZnodes,
  clusterId: string | undefined,
  quorum: MigratingQuorum | undefined,
): string | undefined {
  if (clusterId === undefined)
    return `${CLUSTER_ID_PATH} is missing or corrupt; check the ZooKeeper address and its chroot`;
  if (quorum !== undefined && quorum.clusterId !== clusterId)
    return `the controllers have cluster id ${quorum.clusterId} and ZooKeeper has ${clusterId}; format the controllers again with ${clusterId}`;
  return controllerEpochIn(znodes) === undefined ? NO_CONTROLLER_EPOCH : undefined;
}

/** Milena has no `password.encoder.secret`, so it would take the ciphertext for the password (KAFKA-14801). */
function passwordErrors(record: MetadataRecord): readonly string[] {
  if (record.type !== 'ConfigRecord' || record.resourceType !== 'BROKER') return [];
  if (!ENCRYPTED_PASSWORD.test(record.value ?? '')) return [];
  return [
    `broker ${record.resourceName || '<default>'}: the dynamic config ${record.name} was encrypted by Apache Kafka; ` +
      'set it in the configuration file if it is needed, and delete the dynamic config',
  ];
}

function warnings(znodes: MigrationZnodes, cluster: ClusterZnodes): readonly MigrationFinding[] {
  const childCount = (path: string): number => znodes.get(path)?.stat.numChildren ?? 0;
  const tokens = childCount(UNLOADED_PATHS.tokens);
  const groups = childCount(UNLOADED_PATHS.consumers);
  const deleted = cluster
    .children(DELETIONS_PATH)
    .map((name) => `topic ${name} is marked for deletion and is not copied, unless delete.topic.enable is false`);
  return [
    ...findingsOf('WARNING', 'STALE_MIGRATION_ZNODE', [
      znodes.has(MIGRATION_PATH) &&
        migrationIn(znodes) === undefined &&
        `${MIGRATION_PATH} is empty or was left by Apache Kafka; the migration replaces it`,
    ]),
    ...findingsOf('WARNING', 'DELEGATION_TOKENS', [
      tokens > 0 && `${tokens} delegation token(s) are not copied, because Milena does not support them`,
    ]),
    ...findingsOf('WARNING', 'CONSUMER_OFFSETS', [
      groups > 0 &&
        `the offsets of ${groups} group(s) under ${UNLOADED_PATHS.consumers} are not copied; move them with \`milena migrate offsets\``,
    ]),
    ...findingsOf('WARNING', 'LEGACY_REASSIGNMENT', [
      znodes.has(UNLOADED_PATHS.reassignments) &&
        `${UNLOADED_PATHS.reassignments} is not copied; start its reassignments with \`milena topic reassign\``,
    ]),
    ...findingsOf('WARNING', 'TOPIC_DELETION', deleted),
  ];
}

/** Generates distinct ids for the topics that have none. The dry run discards them. */
function placeholderIds(): () => Uuid {
  let count = 0;
  return () => {
    const bytes = Buffer.alloc(16, 0x55);
    bytes.writeUInt32BE(count++);
    return uuidFromBytes(bytes);
  };
}
