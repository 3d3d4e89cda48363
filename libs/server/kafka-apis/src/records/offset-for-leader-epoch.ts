import { offsetForLeaderEpoch, type ResponseInputOf } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { EpochEndResult } from '@milena/replica-manager';
import type { ApiHandler } from '../api-handler';
import { requestedPartition } from '../requested-topic';
import { mapInSlices } from '../map-in-slices';

type EpochEnd = ResponseInputOf<typeof offsetForLeaderEpoch>['topics'][number]['partitions'][number];

/**
 * OffsetForLeaderEpoch: the end offset of a leader epoch in the leader's log, which lets a consumer detect truncation
 * (KIP-320).
 */
export const offsetForLeaderEpochApi: ApiHandler<typeof offsetForLeaderEpoch> = {
  api: offsetForLeaderEpoch,
  async handle({ topics }, context) {
    const { broker } = context;
    const image = broker.image();
    const handlePartition = (topic: string, requested: (typeof topics)[number]['partitions'][number]): EpochEnd => {
      const { partition, currentLeaderEpoch, leaderEpoch } = requested;
      const found = requestedPartition(image, { name: topic }, partition);
      if (!found.ok) return { partition, errorCode: errorCode(found.error.code) };
      const query = { topicPartition: { topic, partition }, currentLeaderEpoch, leaderEpoch };
      return epochEnd(partition, broker.replicaManager.endOffsetForEpoch([query])[0]);
    };
    return {
      topics: await mapInSlices(context, topics, async ({ topic, partitions }) => ({
        topic,
        partitions: await mapInSlices(context, partitions, (requested) => handlePartition(topic, requested)),
      })),
    };
  },
};

function epochEnd(partition: number, response: EpochEndResult | undefined): EpochEnd {
  if (response === undefined) return { partition, errorCode: errorCode('UNKNOWN_SERVER_ERROR') };
  const { error, leaderEpoch, endOffset } = response;
  return { partition, errorCode: errorCode(error), leaderEpoch, endOffset };
}
