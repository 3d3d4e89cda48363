import { changeMetadata } from '@milena/broker-lifecycle';
import { alterPartitionReassignmentsRpc } from '@milena/cluster-protocol';
import { alterPartitionReassignments } from '@milena/kafka-protocol';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';

/**
 * AlterPartitionReassignments: forwarded to the active controller. Responds once this node's metadata image shows the
 * reassignments as started or cancelled.
 */
export const alterPartitionReassignmentsApi: NodeApiHandler<typeof alterPartitionReassignments> = {
  api: alterPartitionReassignments,
  async handle({ topics, timeoutMs, allowReplicationFactorChange }, context) {
    const response = await changeMetadata(context, alterPartitionReassignmentsRpc, {
      principal: context.connection.principal,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, replicas }) => ({
          partition: partitionIndex,
          target: replicas ?? undefined,
        })),
      })),
      allowReplicationFactorChange,
      validateOnly: false,
      timeoutMs,
    });
    const common = { throttleTimeMs: 0, allowReplicationFactorChange, ...errorFields(response) };
    if (!response.ok) return { ...common, responses: [] };
    const responses = response.value.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partition, result }) => ({ partitionIndex: partition, ...errorFields(result) })),
    }));
    return { ...common, responses };
  },
};
