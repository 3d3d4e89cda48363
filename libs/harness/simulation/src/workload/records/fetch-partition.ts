import { fetch } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import type { KafkaClient } from '../../clients/kafka-client';

const FETCH_BYTES = 64 * 1024;
/** Kafka's `isolation_level` values. */
const ISOLATION = { uncommitted: 0, committed: 1 } as const;

/** What to fetch from a partition. */
export interface PartitionFetch {
  readonly fetchOffset: number;
  readonly isolation: keyof typeof ISOLATION;
  /** 64 KiB by default. */
  readonly bytesMax?: number;
}

/** The response for one partition, and the leader epoch of the request. */
export type FetchedPartition = NonNullable<Awaited<ReturnType<typeof sendFetch>>>;

/** Fetches a partition from its leader. Resolves to undefined on failure. */
export async function fetchPartition(
  client: KafkaClient,
  partition: TopicPartition,
  what: PartitionFetch,
): Promise<FetchedPartition | undefined> {
  const found = await sendFetch(client, partition, what);
  return found?.errorCode === 0 ? found : undefined;
}

/** Sends a Fetch request to a partition's leader. Resolves to the response, even with an error, or undefined without one. */
export async function sendFetch(
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  { fetchOffset, isolation, bytesMax = FETCH_BYTES }: PartitionFetch,
) {
  const leader = client.leader(topic, partition);
  if (leader === undefined) return undefined;
  const currentLeaderEpoch = client.leaderEpoch({ topic, partition });
  const response = await client.call(leader, fetch, 12, {
    maxWaitMs: 50,
    minBytes: 1,
    isolationLevel: ISOLATION[isolation],
    sessionId: 0,
    topics: [{ topic, partitions: [{ partition, currentLeaderEpoch, fetchOffset, partitionMaxBytes: bytesMax }] }],
    forgottenTopicsData: [],
    rackId: '',
  });
  const found = response?.responses[0]?.partitions[0];
  return found && { ...found, currentLeaderEpoch };
}
