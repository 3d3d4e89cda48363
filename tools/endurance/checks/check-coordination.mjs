// No committed offset goes back, no accepted record is delivered again, and no write under the lock is lost.
import { SHARE_GROUP } from '../clients/workload.mjs';
import { partitionOf } from '../history.mjs';
import { findingOf } from './finding.mjs';

/**
 * @typedef {import('../history.mjs').History} History
 * @typedef {import('../run-step.mjs').Period} Period
 */

/**
 * The fetches that returned less than a commit or a fetch that had completed before they were sent. While a broker is
 * isolated, a fetch may reach its deposed coordinator, and need only return what had completed before that fault.
 * @param {Period[]} timeline
 */
function staleFetches(entries, timeline) {
  const completed = entries.toSorted((a, b) => a.at - b.at);
  const isolations = timeline.filter(({ hasIsolatedBroker }) => hasIsolatedBroker);
  const stale = [];
  let highest = -1;
  let next = 0;
  for (const fetch of completed.filter(({ type }) => type === 'offset-fetch')) {
    const isolation = isolations.find(({ from, until }) => fetch.sentAt >= from && fetch.sentAt <= until);
    const visibleUntil = isolation?.from ?? fetch.sentAt;
    for (; next < completed.length && completed[next].at < visibleUntil; next += 1)
      highest = Math.max(highest, completed[next].offset);
    if (fetch.offset < highest) stale.push({ ...fetch, highest });
  }
  return stale;
}

/** @param {History} history @param {Period[]} timeline */
function checkOffsets(history, timeline) {
  const entries = [...history.of('commit'), ...history.of('offset-fetch')];
  const byPartition = Map.groupBy(entries, (entry) => `${entry.group} ${partitionOf(entry)}`);
  return findingOf(
    'fetches of committed offsets returned an older offset',
    [...byPartition.values()].flatMap((ofPartition) => staleFetches(ofPartition, timeline)),
    (fetch) => `${fetch.offset} after ${fetch.highest} for ${fetch.group} in ${partitionOf(fetch)}`,
  );
}

/** A member may still hold a record whose lock has expired, and process it after another member has accepted it. */
function checkShareGroup(history) {
  const positionOf = (entry) => `offset ${entry.offset} of ${partitionOf(entry)}`;
  const accepted = new Set();
  const again = history.of('accept').filter((entry) => accepted.size === accepted.add(positionOf(entry)).size);
  return findingOf(`records were delivered and accepted again in ${SHARE_GROUP}`, again, positionOf);
}

/** A lost write shows as a version that is written twice. */
function checkLock(history) {
  const versions = new Set();
  const again = history.of('lock-write').filter(({ version }) => versions.size === versions.add(version).size);
  return findingOf('writes under the lock repeat an acknowledged version', again, ({ version }) => `${version}`);
}

/** @param {History} history @param {Period[]} timeline */
export const checkCoordination = (history, timeline) => [
  ...checkOffsets(history, timeline),
  ...checkShareGroup(history),
  ...checkLock(history),
];
