import type { SharePartitionId } from '@milena/cluster-protocol';
import type { Uuid } from '@milena/model';

/** The common shape of the share group state requests. */
interface ShareStateRequest<P> {
  readonly groupId: string;
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly P[] }[];
}

/** Calls a function for each partition of a share group state request, and groups the results by topic. */
export async function mapSharePartitions<P extends { readonly partition: number }, Response>(
  { groupId, topics }: ShareStateRequest<P>,
  response: (key: SharePartitionId, requested: P) => Promise<Response>,
) {
  const results = topics.map(async ({ topicId, partitions }) => ({
    topicId,
    partitions: await Promise.all(
      partitions.map(async (requested) => {
        const { partition } = requested;
        return { partition, ...(await response({ groupId, topicId, partition }, requested)) };
      }),
    ),
  }));
  return { results: await Promise.all(results) };
}
