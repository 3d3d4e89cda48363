import type { TopicPartition } from '@milena/model';
import { BrokerGetReplicationConfigRequestSchema, BrokerGetReplicationConfigResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';

/** The replication settings in a node's own configuration, without dynamic configs. */
export interface ReplicationConfig {
  readonly minInsyncReplicas: number;
  readonly offsetsReplicationFactor: number;
  readonly transactionStateReplicationFactor: number;
  readonly shareStateReplicationFactor: number;
  /** Whether the responding broker is ready to serve its replicas. Absent if the broker is too old to report it. */
  readonly isReady?: boolean;
  /** The state of the broker's log directories. Absent if the broker is too old to report it. */
  readonly disks?: { readonly isAnyFull: boolean; readonly offlineCount: number };
  /** The number and total size of the stray partition directories. Absent if there is none. */
  readonly strays?: { readonly count: number; readonly sizeBytes: number };
  /** Up to 100 replicas with corrupt data, the unrepairable ones first. Absent if there is none. */
  readonly corruptReplicas?: readonly (TopicPartition & { readonly isUnrepairable: boolean })[];
}

/** Returns the replication settings of a broker, for cluster health and restart checks. */
export const getReplicationConfigRpc = defineRpc(
  'broker.v1.BrokerAdminService/GetReplicationConfig',
  { schema: BrokerGetReplicationConfigRequestSchema, toWire: (): object => ({}), fromWire: (): object => ({}) },
  {
    schema: BrokerGetReplicationConfigResponseSchema,
    toWire: ({ disks, strays, corruptReplicas = [], ...config }: ReplicationConfig) => ({
      ...config,
      corruptReplicas: [...corruptReplicas],
      ...(strays && { strayDirectoryCount: strays.count, strayBytes: BigInt(strays.sizeBytes) }),
      ...(disks && { hasFullLogDirectory: disks.isAnyFull, offlineLogDirectoryCount: disks.offlineCount }),
    }),
    fromWire: (message): ReplicationConfig => ({
      minInsyncReplicas: message.minInsyncReplicas,
      offsetsReplicationFactor: message.offsetsReplicationFactor,
      transactionStateReplicationFactor: message.transactionStateReplicationFactor,
      shareStateReplicationFactor: message.shareStateReplicationFactor,
      ...(message.isReady === undefined ? {} : { isReady: message.isReady }),
      ...(message.corruptReplicas.length > 0 && {
        corruptReplicas: message.corruptReplicas.map(({ topic, partition, isUnrepairable }) => ({
          topic,
          partition,
          isUnrepairable,
        })),
      }),
      ...(message.strayDirectoryCount > 0 && {
        strays: { count: message.strayDirectoryCount, sizeBytes: Number(message.strayBytes) },
      }),
      ...(message.hasFullLogDirectory !== undefined && {
        disks: { isAnyFull: message.hasFullLogDirectory, offlineCount: message.offlineLogDirectoryCount },
      }),
    }),
  },
);
