import { topicNameError } from '@milena/controller';
import { describeProducers, type ResponseInputOf } from '@milena/kafka-protocol';
import type { Result, TopicPartition } from '@milena/model';
import type { ReplicaManager } from '@milena/replica-manager';
import { describeProducer, type ProducerEntry } from '@milena/replication';
import type { ApiHandler } from '../api-handler';
import { distinctPartitions } from '../distinct-partitions';
import { errorFields } from '../error-fields';
import { mapInSlices } from '../map-in-slices';

type PartitionResponse = ResponseInputOf<typeof describeProducers>['topics'][number]['partitions'][number];

/** DescribeProducers: the active producers of the replicas on this broker, whether leader or follower. */
export const describeProducersApi: ApiHandler<typeof describeProducers> = {
  api: describeProducers,
  async handle({ topics }, context) {
    const { broker } = context;
    const named = topics.map(({ name, partitionIndexes }) => ({ topic: name, partitions: partitionIndexes }));
    const described = await mapInSlices(context, distinctPartitions(named), async ([topic, partitions]) => ({
      name: topic,
      partitions: await mapInSlices(context, partitions, (partition) =>
        describe({ topic, partition }, broker.replicaManager),
      ),
    }));
    return { throttleTimeMs: 0, topics: described };
  },
};

function describe(topicPartition: TopicPartition, replicas: ReplicaManager): PartitionResponse {
  const rejection = topicNameError(topicPartition.topic);
  const known: Result<readonly ProducerEntry[]> =
    rejection === undefined ? replicas.producers(topicPartition) : { ok: false, error: rejection };
  return {
    partitionIndex: topicPartition.partition,
    ...errorFields(known),
    activeProducers: known.ok ? known.value.map(describeProducer) : [],
  };
}
