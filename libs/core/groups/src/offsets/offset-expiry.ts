import type { CommittedOffset } from '@milena/group-metadata';
import type { ClassicGroup } from '../classic-groups/classic-group';
import { CONSUMER_PROTOCOL_TYPE } from '../classic-groups/subscribed-topics';

/** The offset retention period and the current wall-clock time. */
interface Retention {
  readonly wallMs: number;
  readonly retentionMs: number;
}

/**
 * Whether a classic group's committed offset has expired (KIP-186, KIP-211). The retention period starts:
 * - for an empty group, when it became empty or at a later commit;
 * - for a stable group, at the commit, but never for subscribed topics;
 * - for a group that only has offsets, at the commit.
 *
 * Nothing expires during a rebalance.
 */
export function isOffsetExpired(
  group: ClassicGroup,
  { topic, committed }: { readonly topic: string; readonly committed: CommittedOffset },
  { wallMs, retentionMs }: Retention,
): boolean {
  return isRetentionExpired(committed, expiryBegins(group, topic, committed), { wallMs, retentionMs });
}

/**
 * Whether a consumer or streams group's offset has expired: its topic is not subscribed and the retention period has
 * passed since the commit.
 */
export function isConsumerOffsetExpired(
  subscribed: ReadonlySet<string>,
  { topic, committed }: { readonly topic: string; readonly committed: CommittedOffset },
  retention: Retention,
): boolean {
  return isRetentionExpired(committed, subscribed.has(topic) ? undefined : committed.commitTimestamp, retention);
}

function isRetentionExpired(
  committed: CommittedOffset,
  since: number | undefined,
  { wallMs, retentionMs }: Retention,
): boolean {
  if (since === undefined) return false;
  if (committed.expireTimestamp !== undefined) return wallMs >= committed.expireTimestamp;
  return wallMs - since >= retentionMs;
}

function expiryBegins(group: ClassicGroup, topic: string, { commitTimestamp }: CommittedOffset): number | undefined {
  if (group.protocolType === undefined) return commitTimestamp;
  if (group.state === 'Empty') return Math.max(group.stateTimestamp, commitTimestamp);
  const topics = group.protocolType === CONSUMER_PROTOCOL_TYPE ? group.subscribedTopics : undefined;
  if (group.state !== 'Stable' || topics === undefined || topics.has(topic)) return undefined;
  return commitTimestamp;
}
