import { serverConfigLayers, type BrokerConfig } from '@milena/broker-lifecycle';
import { layeredServerConfig, resolveTopicConfig } from '@milena/config-schema';
import { deleteRecords, type ResponseInputOf } from '@milena/kafka-protocol';
import { isInternalTopic, type MetadataImage } from '@milena/metadata';
import { errorCode, failure, success, type Result } from '@milena/model';
import type { RecordDeletion } from '@milena/replica-manager';
import type { ApiHandler } from '../api-handler';
import { requestedPartition } from '../requested-topic';
import { mapInSlices } from '../map-in-slices';

type PartitionResponse = ResponseInputOf<typeof deleteRecords>['topics'][number]['partitions'][number];

/** The offset that means "delete up to the high watermark" in DeleteRecords. */
const HIGH_WATERMARK = -1;

/** DeleteRecords (KIP-107): the leader advances the log start offset, and its followers then do the same. */
export const deleteRecordsApi: ApiHandler<typeof deleteRecords> = {
  api: deleteRecords,
  async handle({ topics }, context) {
    const { broker } = context;

    const deleteOne = (topic: string, partition: number, before: number): PartitionResponse => {
      const deletion = checkedDeletion(broker.image(), broker.config, topic, partition, before);
      if (!deletion.ok) return outcome(partition, errorCode(deletion.error.code));
      const [deleted] = broker.replicaManager.deleteRecords([deletion.value]);
      if (deleted === undefined) return outcome(partition, errorCode('UNKNOWN_SERVER_ERROR'));
      return outcome(partition, errorCode(deleted.error), deleted.lowWatermark);
    };
    return {
      throttleTimeMs: 0,
      topics: await mapInSlices(context, topics, async ({ name, partitions }) => ({
        name,
        partitions: await mapInSlices(context, partitions, ({ partitionIndex, offset }) =>
          deleteOne(name, partitionIndex, offset),
        ),
      })),
    };
  },
};

/** Validates a deletion. The topic must not be internal, and its `cleanup.policy` must include `delete`. */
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

function outcome(partitionIndex: number, code: number, lowWatermark = -1): PartitionResponse {
  return { partitionIndex, lowWatermark, errorCode: code };
}
