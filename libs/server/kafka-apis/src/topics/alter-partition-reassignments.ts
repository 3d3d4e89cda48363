import { changeMetadata } from '@milena/broker-lifecycle';
import { alterPartitionReassignmentsRpc } from '@milena/cluster-protocol';
import { MAX_CHANGED_PARTITIONS } from '@milena/controller';
import { alterPartitionReassignments, type RequestOf } from '@milena/kafka-protocol';
import { failure } from '@milena/model';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';

type RequestedTopic = RequestOf<typeof alterPartitionReassignments>['topics'][number];

const TOO_MANY = errorFields(
  failure('POLICY_VIOLATION', `more than ${MAX_CHANGED_PARTITIONS} partitions in one request`),
);

/**
 * AlterPartitionReassignments: forwarded to the active controller. Responds once this node's metadata image shows the
 * reassignments as started or cancelled.
 */
export const alterPartitionReassignmentsApi: NodeApiHandler<typeof alterPartitionReassignments> = {
  api: alterPartitionReassignments,
  async handle({ topics, timeoutMs, allowReplicationFactorChange }, context) {
    const { forwarded, excess } = splitAtLimit(topics);
    const response = await changeMetadata(context, alterPartitionReassignmentsRpc, {
      principal: context.connection.principal,
      topics: forwarded.map(({ name, partitions }) => ({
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
    const rejections = excess.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...TOO_MANY })),
    }));
    return { ...common, responses: [...responses, ...rejections] };
  },
};

/** Separates the partitions that exceed the controller's limit, so that it need not decode them only to reject them. */
function splitAtLimit(topics: readonly RequestedTopic[]) {
  const forwarded: RequestedTopic[] = [];
  const excess: RequestedTopic[] = [];
  let remaining = MAX_CHANGED_PARTITIONS;
  for (const { name, partitions } of topics) {
    if (remaining > 0) forwarded.push({ name, partitions: partitions.slice(0, remaining) });
    if (remaining === 0 || partitions.length > remaining)
      excess.push({ name, partitions: partitions.slice(remaining) });
    // A topic without partitions counts as one.
    remaining = Math.max(0, remaining - Math.max(1, partitions.length));
  }
  return { forwarded, excess };
}
