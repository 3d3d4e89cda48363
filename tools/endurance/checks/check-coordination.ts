// No committed offset goes back, no accepted record is delivered again, and no write under the lock is lost.
import { CLIENTS, SHARE_GROUP } from '../clients/workload.ts';
import { partitionOf, type History, type Entry } from '../history.ts';
import type { Period } from '../run-step.ts';
import { findingOf } from './finding.ts';

const groupPartitionOf = (entry: Entry<'commit' | 'offset-fetch' | 'read'>) => `${entry.group} ${partitionOf(entry)}`;

/**
 * Whether the broker of `fetch` may be a deposed coordinator without an uncommitted write, which returns stale offsets in
 * Kafka too. Consumers that stay connected move to its successor only after such a write has timed out. A pipeline's
 * new producer may go there directly.
 */
function mayBeStale(fetch: Entry<'offset-fetch'>, period: Period) {
  const { from, until, isolatedBrokerIds, keepsClients } = period;
  if (keepsClients && CLIENTS.some(({ kind, group }) => kind === 'consumer' && group === fetch.group)) return false;
  return isolatedBrokerIds?.includes(fetch.brokerId) && fetch.sentAt >= from && fetch.sentAt <= until;
}

/**
 * The fetches that returned less than a commit or a fetch that had completed before they were sent. A broker that may be
 * stale need only return what had completed before its fault.
 */
function staleFetches(entries: Entry<'commit' | 'offset-fetch'>[], timeline: Period[]) {
  const completed = entries.toSorted((a, b) => a.at - b.at);
  /** The highest offset up to each entry of `completed`. */
  const highest: number[] = [];
  for (const { offset } of completed) highest.push(Math.max(highest.at(-1) ?? -1, offset));
  return completed.flatMap((fetch, index) => {
    if (fetch.type !== 'offset-fetch') return [];
    const isolation = timeline.find((period) => mayBeStale(fetch, period));
    let last = index;
    while (last >= 0 && completed[last]!.at >= (isolation?.from ?? fetch.sentAt)) last -= 1;
    return last >= 0 && fetch.offset < highest[last]! ? [{ ...fetch, highest: highest[last] }] : [];
  });
}

function checkOffsets(history: History, timeline: Period[]) {
  const entries = [...history.of('commit'), ...history.of('offset-fetch')];
  const byPartition = Map.groupBy(entries, groupPartitionOf);
  return findingOf(
    'fetches of committed offsets returned an older offset',
    [...byPartition.values()].flatMap((ofPartition) => staleFetches(ofPartition, timeline)),
    (fetch) =>
      `broker ${fetch.brokerId} returned ${fetch.offset} after ${fetch.highest} for ${fetch.group} in ${partitionOf(fetch)}`,
  );
}

/**
 * What the members of consumer groups see. A member may receive a record again, but none that it has committed, and a
 * group receives the records of a partition for the first time in the order of their offsets.
 */
function checkPositions(history: History) {
  const reads = history.of('read').filter(({ group }) => group !== SHARE_GROUP);
  const entries = [...reads, ...history.of('commit')].sort((a, b) => a.at - b.at);
  const rewound = [];
  const late = [];
  for (const ofPartition of Map.groupBy(entries, groupPartitionOf).values()) {
    const committedBy = new Map<string, number>();
    const received = new Set<number>();
    let highest = -1;
    for (const entry of ofPartition) {
      const { type, client, offset } = entry;
      if (type === 'commit') {
        committedBy.set(client, offset);
        continue;
      }
      if (offset < (committedBy.get(client) ?? 0)) rewound.push(entry);
      if (offset < highest && !received.has(offset)) late.push(entry);
      received.add(offset);
      highest = Math.max(highest, offset);
    }
  }
  const describe = (entry: Entry<'read' | 'commit'>) =>
    `${entry.client} at offset ${entry.offset} of ${partitionOf(entry)}`;
  return [
    ...findingOf('records were delivered to a member that had committed them', rewound, describe),
    ...findingOf('records reached a group after records with higher offsets', late, describe),
  ];
}

/** A member may still hold a record whose lock has expired, and process it after another member has accepted it. */
function checkShareGroup(history: History) {
  const positionOf = (entry: Entry<'accept'>) => `offset ${entry.offset} of ${partitionOf(entry)}`;
  const accepted = new Set<string>();
  const again = history.of('accept').filter((entry) => accepted.size === accepted.add(positionOf(entry)).size);
  return findingOf(`records were delivered and accepted again in ${SHARE_GROUP}`, again, positionOf);
}

/** A lost write shows as a version that is written twice. */
function checkLock(history: History) {
  const versions = new Set<number>();
  const again = history.of('lock-write').filter(({ version }) => versions.size === versions.add(version).size);
  return findingOf('writes under the lock repeat an acknowledged version', again, ({ version }) => `${version}`);
}

export const checkCoordination = (history: History, timeline: Period[]) => [
  ...checkOffsets(history, timeline),
  ...checkPositions(history),
  ...checkShareGroup(history),
  ...checkLock(history),
];
