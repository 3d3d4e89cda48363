import type { SharePartitionId } from '@milena/cluster-protocol';
import type { Uuid } from '@milena/model';

/** The common shape of the share group state requests. */
interface ShareStateRequest<P> {
  readonly groupId: string;
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly P[] }[];
}

/** Calls a function for each partition of a share group state request, and groups the results by topic. */
export async function mapSharePartitions<P extends { readonly partition: number }, Answer>(
  { groupId, topics }: ShareStateRequest<P>,
  answer: (key: SharePartitionId, asked: P) => Promise<Answer>,
) {
  const results = topics.map(async ({ topicId, partitions }) => ({
    topicId,
    partitions: await Promise.all(
      partitions.map(async (asked) => {
        const { partition } = asked;
        return { partition, ...(await answer({ groupId, topicId, partition }, asked)) };
      }),
    ),
  }));
  return { results: await Promise.all(results) };
}
