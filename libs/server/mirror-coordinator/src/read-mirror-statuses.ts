import { mirrorFetcherRpcs, type Plain } from '@milena/cluster-protocol';
import type { LinkTopic } from '@milena/mirror';
import { NO_NODE, type Uuid } from '@milena/model';
import type { MirrorPartitionStatus } from '@milena/proto/broker/broker_mirror';
import type { LocalRound } from './round/round';

const TIMEOUT_MS = 5_000;

/** Returns the state of a mirror partition; undefined if its leader has not reported it. */
type MirrorStatuses = (topicId: Uuid, partition: number) => Plain<MirrorPartitionStatus> | undefined;

/** Requests the state of the partitions of read-only mirror topics from their leaders. */
export async function readMirrorStatuses(
  { image, peers, link }: LocalRound,
  topics: readonly LinkTopic[],
): Promise<MirrorStatuses> {
  const led = new Map<number, Set<Uuid>>();
  for (const { id } of topics)
    for (const { leader } of image().topicById(id)?.partitions() ?? [])
      led.set(leader, (led.get(leader) ?? new Set()).add(id));
  led.delete(NO_NODE);
  const reported = new Map<string, Plain<MirrorPartitionStatus>>();
  await Promise.all(
    [...led].map(async ([leader, topicIds]) => {
      const request = { linkId: link.id, topicIds: [...topicIds] };
      const options = { timeoutMs: TIMEOUT_MS };
      const response = await peers.call(leader, mirrorFetcherRpcs.describeMirrorPartitions, request, options);
      for (const status of response.ok ? response.value.partitions : [])
        reported.set(`${leader} ${status.topicId} ${status.partition}`, status);
    }),
  );
  return (topicId, partition) => {
    const state = image().partition(topicId, partition);
    const status = reported.get(`${state?.leader} ${topicId} ${partition}`);
    // The leader of a later epoch may have truncated the log.
    return status !== undefined && status.leaderEpoch === state?.leaderEpoch ? status : undefined;
  };
}
