import { changeMetadata } from '@milena/broker-lifecycle';
import { electLeadersRpc } from '@milena/cluster-protocol';
import type { ElectionType } from '@milena/controller';
import { electLeaders } from '@milena/kafka-protocol';
import { errorCode, failure } from '@milena/model';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';

/** Election types, indexed by Kafka's id. */
const ELECTION_TYPES: readonly ElectionType[] = ['PREFERRED', 'UNCLEAN'];

/**
 * ElectLeaders: forwarded to the active controller. Responds once this node's metadata image contains the new leaders.
 */
export const electLeadersApi: NodeApiHandler<typeof electLeaders> = {
  api: electLeaders,
  async handle({ electionType: type, topicPartitions, timeoutMs }, context) {
    const electionType = ELECTION_TYPES[type];
    const response =
      electionType === undefined
        ? failure('INVALID_REQUEST', `unknown election type ${type}`)
        : await changeMetadata(context, electLeadersRpc, {
            principal: context.connection.principal,
            electionType,
            topics: topicPartitions?.map(({ topic, partitions }) => ({ name: topic, partitions })),
            validateOnly: false,
            timeoutMs,
          });
    if (response.ok) {
      const replicaElectionResults = response.value.topics.map(({ name, partitions }) => ({
        topic: name,
        partitionResult: partitions.map(({ partition, result }) => ({
          partitionId: partition,
          ...errorFields(result),
        })),
      }));
      return { throttleTimeMs: 0, errorCode: 0, replicaElectionResults };
    }
    // Repeat the error in each partition, because version 0 has no top-level error code.
    const replicaElectionResults = (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, ...errorFields(response) })),
    }));
    return { throttleTimeMs: 0, errorCode: errorCode(response.error.code), replicaElectionResults };
  },
};
