// Tiering and backups have happened, so the audit has read the start of each tiered partition from the object store.
import { join } from 'node:path';
import { localStartOffset } from '../../conformance/harness/bit-rot/segment-bytes.mjs';
import { TIERED_TOPICS } from '../clients/workload.mjs';
import { partitionOf } from '../history.mjs';

/**
 * Call it after the audit.
 * @param {import('../cluster/cluster.mjs').Cluster} cluster
 * @param {import('../history.mjs').History} history
 * @param {{ key: string }[]} objects Everything below the cluster's prefix.
 */
export function checkTiering(cluster, history, objects) {
  const problems = [];
  for (const start of history.of('log-start').filter(({ topic }) => TIERED_TOPICS.includes(topic))) {
    const partition = partitionOf(start);
    if (start.offset > 0) problems.push(`${partition} has lost its records below offset ${start.offset}`);
    for (const id of cluster.partitions[partition].replicas) {
      if (localStartOffset(join(cluster.withId(id).logDirectoryOf(id), partition)) === 0)
        problems.push(`broker-${id} has deleted no local segment of ${partition}`);
    }
  }
  if (!objects.some(({ key }) => key.startsWith('backup/'))) problems.push('the object store has no backup');
  return problems.map((message) => ({ message }));
}
