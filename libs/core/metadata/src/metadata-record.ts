import { BALANCING_RECORD_TYPES, type BalancingRecord } from './records/balancing-record-types';
import { CLIENT_RECORD_TYPES, type ClientRecord } from './records/client-record-types';
import { CONFIG_RECORD_TYPES, type ConfigRecord } from './records/config-record-types';
import { FEATURE_RECORD_TYPES, type FeatureLevelRecord } from './records/feature-record-types';
import { MARKER_RECORD_TYPES, type MarkerRecord } from './records/marker-record-types';
import { MIGRATION_RECORD_TYPES, type ZkMigrationStateRecord } from './records/migration-record-types';
import { MIRROR_RECORD_TYPES, type AnyMirrorRecord } from './records/mirror-record-types';
import { MIRRORED_CLIENT_RECORD_TYPES, type MirroredClientRecord } from './records/mirrored-client-record-types';
import { NODE_RECORD_TYPES, type NodeRecord } from './records/node-record-types';
import { PRODUCER_RECORD_TYPES, type ProducerIdsRecord } from './records/producer-record-types';
import { REMOTE_LOG_RECORD_TYPES, type AnyRemoteLogRecord } from './records/remote-log-record-types';
import { RESTORE_RECORD_TYPES, type RestoreRecord } from './records/restore-record-types';
import { TOPIC_RECORD_TYPES } from './records/topic-record-types';
import { ZNODE_RECORD_TYPES } from './records/znode-record-types';
import type { AnyTopicRecord } from './topic-records';
import type { AnyZnodeRecord } from './znodes/znode-records';

/**
 * Any record of the metadata log: Kafka's record types, with Kafka's names, and those for znodes, ZooKeeper
 * sessions, balancing, tiered storage and mirror topics.
 */
export type MetadataRecord =
  | FeatureLevelRecord
  | ZkMigrationStateRecord
  | NodeRecord
  | AnyTopicRecord
  | ConfigRecord
  | ClientRecord
  | AnyZnodeRecord
  | BalancingRecord
  | AnyRemoteLogRecord
  | RestoreRecord
  | AnyMirrorRecord
  | MirroredClientRecord
  | ProducerIdsRecord
  | MarkerRecord;

/** The name of a record type, such as `TopicRecord`. */
export type MetadataRecordType = MetadataRecord['type'];

/** The id, codec and replay of every record type. MetadataDelta does not compile if one is missing. */
export const RECORD_TYPES = {
  ...FEATURE_RECORD_TYPES,
  ...MIGRATION_RECORD_TYPES,
  ...NODE_RECORD_TYPES,
  ...TOPIC_RECORD_TYPES,
  ...CONFIG_RECORD_TYPES,
  ...CLIENT_RECORD_TYPES,
  ...ZNODE_RECORD_TYPES,
  ...BALANCING_RECORD_TYPES,
  ...REMOTE_LOG_RECORD_TYPES,
  ...RESTORE_RECORD_TYPES,
  ...MIRROR_RECORD_TYPES,
  ...MIRRORED_CLIENT_RECORD_TYPES,
  ...PRODUCER_RECORD_TYPES,
  ...MARKER_RECORD_TYPES,
};

/** The names of all record types, in order of id. */
export const METADATA_RECORD_TYPES: readonly MetadataRecordType[] = (
  Object.keys(RECORD_TYPES) as MetadataRecordType[]
).sort((left, right) => RECORD_TYPES[left].id - RECORD_TYPES[right].id);
