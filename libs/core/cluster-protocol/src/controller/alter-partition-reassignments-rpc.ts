import type { AlterPartitionReassignmentsRequest } from '@milena/controller';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire } from '../wire-values';
import { partitionOutcomesFromWire, partitionOutcomesToWire } from './partition-outcomes';

/** Starts or cancels partition reassignments (KIP-455). */
export const alterPartitionReassignmentsRpc = defineRpc(
  ControllerService.method.alterPartitionReassignments,
  {
    toWire: ({ topics, ...request }: AlterPartitionReassignmentsRequest) => ({
      principal: request.principal,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partition, target }) => ({
          partitionIndex: partition,
          ...(target && { target: { brokerIds: [...target] } }),
        })),
      })),
      allowReplicationFactorChange: request.allowReplicationFactorChange,
      validateOnly: request.validateOnly,
      timeoutMs: request.timeoutMs,
    }),
    fromWire: (message): AlterPartitionReassignmentsRequest => ({
      principal: message.principal,
      topics: message.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, target }) => ({
          partition: partitionIndex,
          target: target?.brokerIds,
        })),
      })),
      allowReplicationFactorChange: message.allowReplicationFactorChange,
      validateOnly: message.validateOnly,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: partitionOutcomesToWire,
    fromWire: partitionOutcomesFromWire,
  },
);
