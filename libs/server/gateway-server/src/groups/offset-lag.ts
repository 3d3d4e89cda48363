import { brokerName, type AdminCall } from '@milena/admin-api';
import type { Plain } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { NO_NODE, partitionLag, type ReadableOffsets } from '@milena/model';
import type { GroupOffset } from '@milena/proto/broker/broker_admin';
import type { GatewayContext } from '../gateway-context';
import { partitionKey } from '../partition-key';
import { leaderLogs } from '../topics/topic-partitions';

/** Maximum number of partitions that a broker describes in one response. */
const PARTITIONS_PER_REQUEST = 10_000;

/** What an unknown lag counts as in `filter` and `order_by`, so that a search for what is behind does not hide it. */
export const UNKNOWN_LAG = Number.MAX_SAFE_INTEGER;

/** The log start offsets and high watermarks of partitions, and the leaders that did not respond. */
export interface LogEnds {
  readonly logs: ReadonlyMap<string, ReadableOffsets>;
  readonly unreachable: readonly string[];
}

/** Queries the leaders for the readable offsets of the partitions of `offsets`, each partition once. */
export async function logEnds(
  context: GatewayContext,
  image: MetadataImage,
  offsets: readonly Pick<Plain<GroupOffset>, 'topicPartition'>[],
  call: AdminCall,
): Promise<LogEnds> {
  const distinct = new Map(offsets.map(({ topicPartition }) => [partitionKey(topicPartition), topicPartition]));
  const led = [...distinct.values()].map((topicPartition) => {
    const state = image.topicByName(topicPartition.topic)?.partition(topicPartition.partition);
    return { topicPartition, leaderId: state?.leader ?? NO_NODE };
  });
  const logs = new Map<string, ReadableOffsets>();
  const unreachable = new Set<string>();
  for (let from = 0; from < led.length; from += PARTITIONS_PER_REQUEST) {
    const some = led.slice(from, from + PARTITIONS_PER_REQUEST);
    // A leader that did not respond is not queried again, so that its timeout is paid only once.
    const found = await leaderLogs(
      context,
      some.filter(({ leaderId }) => !unreachable.has(brokerName(leaderId))),
      call,
    );
    for (const [key, log] of found.logs) logs.set(key, log);
    for (const name of found.unreachable) unreachable.add(name);
  }
  return { logs, unreachable: [...unreachable] };
}

/** Returns a group's lag in one partition; undefined if it is unknown. */
export function lagOf(committed: Plain<GroupOffset>, ends: LogEnds): number | undefined {
  return partitionLag(committed, ends.logs.get(partitionKey(committed.topicPartition)));
}
