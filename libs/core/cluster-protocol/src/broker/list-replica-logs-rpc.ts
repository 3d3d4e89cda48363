import type { TopicPartition } from '@milena/model';
import { BrokerListReplicaLogsRequestSchema, BrokerListReplicaLogsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { naturalFromWire } from '../wire-values';
import { afterFromWire, afterToWire } from './partition-key';
import { replicaLogFromWire, replicaLogToWire, type ReplicaLogState } from './replica-log-wire';

/** Request for one page of a broker's replica logs. */
export interface ListReplicaLogsRequest {
  /** Returns only partitions that sort after this one; unset for the first page. */
  readonly after?: TopicPartition;
  readonly limit: number;
}

/** The replica logs that a broker returns. */
export interface ReplicaLogsResponse {
  readonly logs: readonly ReplicaLogState[];
}

/** Lists a broker's replica logs, sorted by topic and partition. */
export const listReplicaLogsRpc = defineRpc(
  'broker.v1.BrokerAdminService/ListReplicaLogs',
  {
    schema: BrokerListReplicaLogsRequestSchema,
    toWire: ({ after, limit }: ListReplicaLogsRequest) => ({ ...afterToWire(after), limit }),
    fromWire: ({ after, limit }): ListReplicaLogsRequest => ({
      ...afterFromWire(after),
      limit: naturalFromWire(limit, 'limit'),
    }),
  },
  {
    schema: BrokerListReplicaLogsResponseSchema,
    toWire: ({ logs }: ReplicaLogsResponse) => ({ logs: logs.map(replicaLogToWire) }),
    fromWire: ({ logs }): ReplicaLogsResponse => ({ logs: logs.map(replicaLogFromWire) }),
  },
);
