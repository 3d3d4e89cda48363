import { serverConfigLayers, type BrokerConfig } from '@milena/broker-lifecycle';
import { layeredServerConfig, resolveTopicConfig } from '@milena/config-schema';
import { deleteRecords, type ResponseInputOf } from '@milena/kafka-protocol';
import { isInternalTopic, isReadOnlyMirrorName, type MetadataImage } from '@milena/metadata';
import { readOnlyMirrorError } from '@milena/mirror';
import { errorCode, failure, success, type Result } from '@milena/model';
import type { RecordDeletion } from '@milena/replica-manager';
import type { ApiHandler } from '../api-handler';
import { requestedPartition } from '../requested-topic';
import { mapInSlices } from '../map-in-slices';

type PartitionResponse = ResponseInputOf<typeof deleteRecords>['topics'][number]['partitions'][number];

/** The offset that means "delete up to the high watermark" in DeleteRecords. */
const HIGH_WATERMARK = -1;

/**
 * DeleteRecords (KIP-107): the leader advances the log start offset, and responds when the followers on live brokers
 * have done the same.
 */
export const deleteRecordsApi: ApiHandler<typeof deleteRecords> = {
  api: deleteRecords,
  async handle({ topics, timeoutMs }, context) {
    const { broker } = context;
    const { replicaManager } = broker;
    const deadlineMs = broker.platform.clock.monotonicMs() + timeoutMs;
    const deletedByLeader = await mapInSlices(context, topics, async ({ name, partitions }) => ({
      name,
      partitions: await mapInSlices(context, partitions, ({ partitionIndex, offset }) => {
        const deletion = checkedDeletion(broker.image(), broker.config, name, partitionIndex, offset);
        return { partitionIndex, deleted: deletion.ok ? replicaManager.deleteRecords(deletion.value) : deletion };
      }),
    }));
    return {
      throttleTimeMs: 0,
      topics: await mapInSlices(context, deletedByLeader, async ({ name, partitions }) => ({
        name,
        partitions: await mapInSlices(context, partitions, async ({ partitionIndex, deleted }) =>
          partitionResponse(
            partitionIndex,
            deleted.ok ? await replicaManager.awaitLowWatermark(deleted.value, deadlineMs) : deleted,
          ),
        ),
      })),
    };
  },
};

/**
 * Validates a deletion. The topic must not be internal or a read-only mirror, and its `cleanup.policy` must include
 * `delete`.
 */
export function checkedDeletion(
  image: MetadataImage,
  config: BrokerConfig,
  topic: string,
  partition: number,
  before: number,
): Result<RecordDeletion> {
  const found = requestedPartition(image, { name: topic }, partition);
  if (!found.ok) return found;
  if (isInternalTopic(topic))
    return failure('INVALID_TOPIC_EXCEPTION', `cannot delete records of internal topic '${topic}'`);
  if (isReadOnlyMirrorName(image, topic)) return readOnlyMirrorError(topic);
  const own = image.config({ type: 'TOPIC', name: topic });
  const policy = resolveTopicConfig(own, layeredServerConfig(serverConfigLayers(image, config))).list('cleanup.policy');
  if (!policy.includes('delete'))
    return failure(
      'POLICY_VIOLATION',
      `cannot delete records of topic '${topic}': its cleanup.policy does not include delete`,
    );
  return success({
    topicPartition: { topic, partition },
    before: before === HIGH_WATERMARK ? 'high-watermark' : before,
  });
}

function partitionResponse(partitionIndex: number, lowWatermark: Result<number>): PartitionResponse {
  return lowWatermark.ok
    ? { partitionIndex, lowWatermark: lowWatermark.value, errorCode: errorCode('NONE') }
    : { partitionIndex, lowWatermark: -1, errorCode: errorCode(lowWatermark.error.code) };
}
