import type { CommittedOffset } from '@milena/group-metadata';
import type { ClassicGroup } from '../classic-groups/classic-group';
import { CONSUMER_PROTOCOL_TYPE } from '../classic-groups/subscribed-topics';

/** How long offsets are kept, and what time it is. */
interface Retention {
  readonly wallMs: number;
  readonly retentionMs: number;
}

/**
 * Whether a committed offset may be forgotten (KIP-186, KIP-211): a group without members keeps its offsets for the
 * retention time after it became empty, or after a later commit; a stable group keeps those of topics its members read,
 * however old; a group of offsets only keeps each one for the retention time after its commit. While a group rebalances
 * nothing expires.
 */
export function isOffsetExpired(
  group: ClassicGroup,
  { topic, committed }: { readonly topic: string; readonly committed: CommittedOffset },
  { wallMs, retentionMs }: Retention,
): boolean {
  return isOver(committed, expiryBegins(group, topic, committed), { wallMs, retentionMs });
}

/** The same for a group of the KIP-848 protocol: offsets of topics that nobody reads are kept for the retention time after their commit. */
export function isConsumerOffsetExpired(
  subscribed: ReadonlySet<string>,
  { topic, committed }: { readonly topic: string; readonly committed: CommittedOffset },
  retention: Retention,
): boolean {
  return isOver(committed, subscribed.has(topic) ? undefined : committed.commitTimestamp, retention);
}

function isOver(committed: CommittedOffset, since: number | undefined, { wallMs, retentionMs }: Retention): boolean {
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
