import type { brokerAdminRpcs } from '@milena/cluster-protocol';
import type { MetadataImage, TopicImage } from '@milena/metadata';
import { topicPartitionName, type TopicPartition } from '@milena/model';

type ListReplicaLogs = typeof brokerAdminRpcs.listReplicaLogs;

/** The largest page that a broker returns. */
const LOGS_PER_PAGE = 1_000;

/** What the brokers have reported about their disks, as the input of a plan of replica moves. */
export interface PartitionSizes {
  /** The size of the partition's largest replica, in bytes; 0 if no broker reported one. */
  readonly sizeOf: (topic: TopicImage, partition: number) => number;
  /** The bytes that a new replica copies if that is only the tail of a tiered partition; otherwise undefined. */
  readonly tailOf: (topicPartition: TopicPartition) => number | undefined;
  /** The free space that new replicas may take, by the id of each broker that reported it. */
  readonly spareBytes: ReadonlyMap<number, number>;
  /** Ids of the unfenced brokers that did not respond. */
  readonly unreachable: readonly number[];
}

/**
 * Queries all unfenced brokers in parallel for the sizes of their logs and for their free space. `listLogs` sends one
 * ListReplicaLogs request, and resolves to undefined if it fails.
 */
export async function partitionSizes(
  image: MetadataImage,
  listLogs: (
    brokerId: number,
    request: Parameters<ListReplicaLogs['encodeRequest']>[0],
  ) => Promise<ReturnType<ListReplicaLogs['decodeResponse']> | undefined>,
): Promise<PartitionSizes> {
  const sizes = new Map<string, Map<number, number>>();
  const tails = new Map<string, number>();
  const spareBytes = new Map<number, number>();
  const query = async (brokerId: number): Promise<number[]> => {
    let position: { readonly after?: TopicPartition } = {};
    // One more page than the image needs, for logs that it does not know yet. A faulty broker cannot keep the loop going.
    for (let pages = Math.ceil(image.hostedPartitionCount(brokerId) / LOGS_PER_PAGE) + 1; pages > 0; pages--) {
      const response = await listLogs(brokerId, { ...position, limit: LOGS_PER_PAGE });
      if (response === undefined) return [brokerId];
      if (response.spareBytes !== undefined) spareBytes.set(brokerId, response.spareBytes);
      for (const { topicPartition, sizeBytes, copyBytes } of response.logs) {
        const { topic, partition } = topicPartition;
        const ofTopic = sizes.get(topic) ?? new Map<number, number>();
        sizes.set(topic, ofTopic.set(partition, Math.max(ofTopic.get(partition) ?? 0, sizeBytes)));
        if (copyBytes !== undefined) tails.set(topicPartitionName(topicPartition), copyBytes);
        position = { after: topicPartition };
      }
      if (response.logs.length < LOGS_PER_PAGE) break;
    }
    return [];
  };
  const failed = await Promise.all(image.brokers().flatMap(({ id, fenced }) => (fenced ? [] : [query(id)])));
  return {
    sizeOf: ({ name }, partition) => sizes.get(name)?.get(partition) ?? 0,
    tailOf: (topicPartition) => tails.get(topicPartitionName(topicPartition)),
    spareBytes,
    unreachable: failed.flat(),
  };
}
