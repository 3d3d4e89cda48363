import type { AdminCall } from '@milena/admin-api';
import { brokerAdminRpcs } from '@milena/cluster-protocol';
import type { MetadataImage, TopicImage } from '@milena/metadata';
import { topicPartitionName, type TopicPartition } from '@milena/model';
import type { GatewayContext } from '../gateway-context';

/** The largest page that a broker returns. */
const LOGS_PER_PAGE = 1_000;

export interface PartitionSizes {
  /** The size of the partition's largest replica, in bytes; 0 if no broker reported one. */
  readonly sizeOf: (topic: TopicImage, partition: number) => number;
  /** The bytes that a new replica copies if that is only the tail of a tiered partition; otherwise undefined. */
  readonly tailOf: (topicPartition: TopicPartition) => number | undefined;
  /** Ids of the unfenced brokers that did not respond. */
  readonly unreachable: readonly number[];
}

/** Queries all unfenced brokers in parallel for the sizes of their logs. */
export async function partitionSizes(
  context: GatewayContext,
  image: MetadataImage,
  call: AdminCall,
): Promise<PartitionSizes> {
  const sizes = new Map<string, Map<number, number>>();
  const tails = new Map<string, number>();
  const query = async (brokerId: number): Promise<number[]> => {
    let position: { readonly after?: TopicPartition } = {};
    // One more page than the image needs, for logs that it does not know yet. A faulty broker cannot keep the loop going.
    for (let pages = Math.ceil(image.hostedPartitionCount(brokerId) / LOGS_PER_PAGE) + 1; pages > 0; pages--) {
      const response = await context.callBroker(
        brokerId,
        brokerAdminRpcs.listReplicaLogs,
        { ...position, limit: LOGS_PER_PAGE },
        call,
      );
      if (!response.ok) return [brokerId];
      for (const { topicPartition, sizeBytes, copyBytes } of response.value.logs) {
        const { topic, partition } = topicPartition;
        const ofTopic = sizes.get(topic) ?? new Map<number, number>();
        sizes.set(topic, ofTopic.set(partition, Math.max(ofTopic.get(partition) ?? 0, sizeBytes)));
        if (copyBytes !== undefined) tails.set(topicPartitionName(topicPartition), copyBytes);
        position = { after: topicPartition };
      }
      if (response.value.logs.length < LOGS_PER_PAGE) break;
    }
    return [];
  };
  const failed = await Promise.all(image.brokers().flatMap(({ id, fenced }) => (fenced ? [] : [query(id)])));
  return {
    sizeOf: ({ name }, partition) => sizes.get(name)?.get(partition) ?? 0,
    tailOf: (topicPartition) => tails.get(topicPartitionName(topicPartition)),
    unreachable: failed.flat(),
  };
}
