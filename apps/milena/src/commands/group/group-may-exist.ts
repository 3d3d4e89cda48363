import { CommandFailure } from '@milena/cli-runtime';
import type { ClusterClient } from '@milena/cli-runtime/kafka';
import { listGroups } from '@milena/kafka-protocol';

const LIST_TIMEOUT_MS = 3_000;

/**
 * Whether a group may exist: false only if every live broker lists its groups, and none has this one. Unlike a request
 * to the coordinator, this neither creates `__consumer_offsets` nor causes an audited denial.
 */
export async function groupMayExist(cluster: ClusterClient, groupId: string): Promise<boolean> {
  const mayBeOn = async (brokerId: number): Promise<boolean> => {
    try {
      const broker = await cluster.broker(brokerId);
      const body = { statesFilter: [], typesFilter: [] };
      const { errorCode, groups } = await broker.request(listGroups, body, { timeoutMs: LIST_TIMEOUT_MS });
      return errorCode !== 0 || groups.some((group) => group.groupId === groupId);
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      return true;
    }
  };
  const live = (await cluster.brokers()).filter(({ isFenced }) => !isFenced);
  return (await Promise.all(live.map(({ brokerId }) => mayBeOn(brokerId)))).includes(true);
}
