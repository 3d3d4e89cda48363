import { fetch } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import type { KafkaClient } from '../../clients/kafka-client';

const FETCH_BYTES = 64 * 1024;
/** Kafka's `isolation_level` values. */
const ISOLATION = { uncommitted: 0, committed: 1 } as const;

/**
 * Fetches a partition from its leader. Resolves to the response and the request's leader epoch, or undefined on
 * failure.
 */
export async function fetchPartition(
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  { fetchOffset, isolation }: { readonly fetchOffset: number; readonly isolation: keyof typeof ISOLATION },
) {
  const leader = client.leader(topic, partition);
  if (leader === undefined) return undefined;
  const currentLeaderEpoch = client.leaderEpoch({ topic, partition });
  const response = await client.call(leader, fetch, 12, {
    maxWaitMs: 50,
    minBytes: 1,
    isolationLevel: ISOLATION[isolation],
    sessionId: 0,
    topics: [{ topic, partitions: [{ partition, currentLeaderEpoch, fetchOffset, partitionMaxBytes: FETCH_BYTES }] }],
    forgottenTopicsData: [],
    rackId: '',
  });
  const found = response?.responses[0]?.partitions[0];
  return found?.errorCode === 0 ? { ...found, currentLeaderEpoch } : undefined;
}
