// Tiering and backups have happened, so the audit has read the start of each tiered partition from the object store.
// The store has no leftovers that would stay or grow.
import { join } from 'node:path';
import { localStartOffset } from '../../conformance/harness/bit-rot/segment-bytes.ts';
import { TIERED_TOPICS } from '../clients/workload.ts';

import { partitionOf, type History } from '../history.ts';
import type { ReplicaLogs } from './check-replicas.ts';

/** The store has two heartbeats, and one more for each deletion in a row that has failed or is still to come. */
const HEARTBEATS_MAX = 5;
/** The recovery points, and the records of the compacted topic. */
const BACKUP_PREFIXES = ['backup/points/', 'compacted/'];

/**
 * Call it after the audit.
 * @param objects Everything below the cluster's prefix.
 */
export function checkTiering(cluster: ReplicaLogs, history: History, objects: { key: string }[]) {
  const problems = [];
  for (const start of history.of('log-start').filter(({ topic }) => TIERED_TOPICS.includes(topic))) {
    const partition = partitionOf(start);
    if (start.offset > 0) problems.push(`${partition} has lost its records below offset ${start.offset}`);
    for (const id of cluster.partitions[partition]!.replicas) {
      if (localStartOffset(join(cluster.withId(id).logDirectoryOf(id), partition)) === 0)
        problems.push(`broker-${id} has deleted no local segment of ${partition}`);
    }
  }
  for (const prefix of BACKUP_PREFIXES.filter((each) => !objects.some(({ key }) => key.startsWith(each))))
    problems.push(`the object store has no backup below ${prefix}`);
  // No event of the schedule forks a partition's history, so a leader can prove every failed upload to be redundant.
  for (const { key } of objects.filter((each) => each.key.endsWith('.unexplained')))
    problems.push(`the object store has an unexplained segment: ${key}`);
  const heartbeats = objects.filter(({ key }) => /^clusters\/[^/]+\/heartbeats\//.test(key)).length;
  if (heartbeats === 0 || heartbeats > HEARTBEATS_MAX) problems.push(`the object store has ${heartbeats} heartbeats`);
  return problems.map((message) => ({ message }));
}
