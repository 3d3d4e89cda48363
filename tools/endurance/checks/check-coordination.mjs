// No committed offset goes back, no accepted record is delivered again, and no write under the lock is lost.
import { SHARE_GROUP } from '../clients/workload.mjs';
import { partitionOf } from '../history.mjs';
import { findingOf } from './finding.mjs';

/** @typedef {import('../history.mjs').History} History */

/** The fetches that returned less than a commit or a fetch that had completed before they were sent. */
function staleFetches(entries) {
  const completed = entries.toSorted((a, b) => a.at - b.at);
  const stale = [];
  let highest = -1;
  let next = 0;
  for (const fetch of completed.filter(({ type }) => type === 'offset-fetch')) {
    for (; next < completed.length && completed[next].at < fetch.sentAt; next += 1)
      highest = Math.max(highest, completed[next].offset);
    if (fetch.offset < highest) stale.push({ ...fetch, highest });
  }
  return stale;
}

/** @param {History} history */
function checkOffsets(history) {
  const entries = [...history.of('commit'), ...history.of('offset-fetch')];
  const byPartition = Map.groupBy(entries, (entry) => `${entry.group} ${partitionOf(entry)}`);
  return findingOf(
    'fetches of committed offsets returned an older offset',
    [...byPartition.values()].flatMap(staleFetches),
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

/** @param {History} history */
export const checkCoordination = (history) => [
  ...checkOffsets(history),
  ...checkShareGroup(history),
  ...checkLock(history),
];
