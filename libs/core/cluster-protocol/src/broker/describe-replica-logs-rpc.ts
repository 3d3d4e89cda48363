import type { TopicPartition } from '@milena/model';
import { BrokerDescribeReplicaLogsRequestSchema, BrokerDescribeReplicaLogsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import type { ReplicaLogsResponse } from './list-replica-logs-rpc';
import { partitionFromWire, partitionToWire } from './partition-key';
import { replicaLogFromWire, replicaLogToWire } from './replica-log-wire';

/** Request to a broker to describe the logs of specific partitions. */
export interface DescribeReplicaLogsRequest {
  readonly partitions: readonly TopicPartition[];
}

/**
 * Describes the logs of the given partitions, in request order. Partitions without a replica on the broker are omitted.
 */
export const describeReplicaLogsRpc = defineRpc(
  'broker.v1.BrokerAdminService/DescribeReplicaLogs',
  {
    schema: BrokerDescribeReplicaLogsRequestSchema,
    toWire: ({ partitions }: DescribeReplicaLogsRequest) => ({ partitions: partitions.map(partitionToWire) }),
    fromWire: ({ partitions }): DescribeReplicaLogsRequest => ({ partitions: partitions.map(partitionFromWire) }),
  },
  {
    schema: BrokerDescribeReplicaLogsResponseSchema,
    toWire: ({ logs }: ReplicaLogsResponse) => ({ logs: logs.map(replicaLogToWire) }),
    fromWire: ({ logs }): ReplicaLogsResponse => ({ logs: logs.map(replicaLogFromWire) }),
  },
);
