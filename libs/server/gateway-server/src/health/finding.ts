import type { Plain } from '@milena/cluster-protocol';
import type { GetReplicationConfigResponse } from '@milena/proto/broker/broker_admin';
import type { GetNodeResponse } from '@milena/proto/node/node';

/** The number of nodes or topics that a sentence names. */
const NAMED_MAX = 5;

/** The kinds of problems, most severe first. `HealthFinding.code` in cluster.proto lists them for callers. */
export const FINDING_CODES = [
  'NO_ACTIVE_CONTROLLER',
  'GATEWAY_NOT_CAUGHT_UP',
  'METADATA_AHEAD_OF_QUORUM',
  'NO_ACTIVE_BROKER',
  'PARTITIONS_OFFLINE',
  'REPLICA_UNREPAIRABLE',
  'REMOTE_OBJECT_CORRUPT',
  'PARTITIONS_UNDER_MIN_ISR',
  'DISK_FULL',
  'LOG_DIRECTORY_OFFLINE',
  'LOG_DIRECTORY_STALLED',
  'OBJECT_STORE_NOT_OWNED',
  'OBJECT_STORE_UNAVAILABLE',
  'BROKER_FENCED',
  'BROKER_UNREACHABLE',
  'BROKER_NOT_REGISTERED',
  'CONTROLLER_BEHIND',
  'MIGRATION_BLOCKED',
  'NO_SCHEMA_REGISTRY',
  'REGISTRY_UNAVAILABLE',
  'SCHEMAS_TOPIC_UNSAFE',
  'REPLICA_CORRUPT',
  'PARTITIONS_UNDER_REPLICATED',
  'REPLICAS_AWAIT_OBJECT_STORE',
  'UPLOADS_DELAYED',
  'BACKUP_FAILING',
  'RECOVERY_POINT_OVERDUE',
  'TOPIC_RESTORE_INCOMPLETE',
  'MIRROR_LINK_FAILING',
  'MIRROR_STOPPED',
  'MIRROR_TOPIC_FAILED',
  'MIRROR_SOURCE_WRITTEN',
  'MIRROR_RECORDS_LOST',
  'MIRROR_LAGGING',
  'MIRROR_TOPICS_SKIPPED',
  'EVENT_LOOP_SATURATED',
  'CERTIFICATE_EXPIRING',
  'CA_EXPIRING',
  'QUORUM_TOO_SMALL',
  'CONTROLLER_NOT_VOTER',
  'BROKER_SHUTTING_DOWN',
  'BROKER_IN_MAINTENANCE',
  'MIRROR_PAUSED',
  'MOVES_STALLED',
  'INTERNAL_TOPIC_REPLICATION',
  'SINGLE_REPLICA_TOPICS',
  'REPLICAS_SHARE_MACHINE',
  'MACHINE_IN_SEVERAL_RACKS',
  'REPLICAS_SHARE_RACK',
  'REPLICATION_CONFIG_MISMATCH',
  'MIXED_VERSIONS',
  'BACKUP_WITHOUT_KEY',
  'SCHEMA_RECORDS_SKIPPED',
  'RETENTION_PAUSED',
  'REMOTE_LOG_RETAINED',
  'UNEXPLAINED_OBJECTS',
  'OBJECT_DELETION_FAILING',
  'STRAY_DIRECTORIES',
] as const;

/** One problem of the cluster. The sentences contain no times or lags, so that they change only with the problem. */
export interface Finding {
  readonly code: (typeof FINDING_CODES)[number];
  /** What is wrong, as complete sentences. */
  readonly problem: string;
  /** What the operator should do, as complete sentences. */
  readonly action: string;
  /** Resource names of the affected topics, brokers, nodes or mirror links. */
  readonly resources: readonly string[];
  /** The code of the finding that explains this one. That finding is in the same report, and has no cause itself. */
  readonly cause?: Finding['code'];
}

/** What the unfenced brokers have just reported about themselves, by broker id. A broker that did not respond is absent. */
export type BrokerReports = ReadonlyMap<number, Plain<GetReplicationConfigResponse>>;

/** What a running node of any role has just reported about itself. */
export type NodeReport = Plain<GetNodeResponse>;

/** Names a few nodes. The id of a gateway or shim may be random, so its role and host follow: `node 7 (gateway on a)`. */
export function namedNodes(noun: 'node' | 'Node', nodes: readonly NodeReport[]): string {
  const labels = nodes.map(({ nodeId, roles, hostname }) =>
    roles.includes('broker') || roles.includes('controller') ? nodeId : `${nodeId} (${roles.join()} on ${hostname})`,
  );
  return named(noun, labels);
}

/** Names a few items: `broker 1`, `brokers 1 and 2`, `brokers 1, 2, 3, 4, 5 and 7 more`. */
export function named(noun: string, items: readonly (string | number)[]): string {
  if (items.length === 1) return `${noun} ${items[0]}`;
  const shown = items.length > NAMED_MAX ? [...items.slice(0, NAMED_MAX), `${items.length - NAMED_MAX} more`] : items;
  return `${noun}s ${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`;
}

/** Chooses the form of a word that agrees with a count. */
export function agreeing(count: number, singular: string, plural: string): string {
  return count === 1 ? singular : plural;
}

/** Names the partitions of a few topics: `3 partitions of topics a and b`. */
export function partitionsOf(count: number, topics: readonly string[]): string {
  return `${count} ${agreeing(count, 'partition', 'partitions')} of ${named('topic', topics)}`;
}
