// Reads the metadata logs on the disks of running nodes with `milena metadata at`.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { milena, type Cluster } from '../cluster.ts';
import { expect, run, until } from '../process.ts';
import { readProperties } from '../properties.ts';
import type { MetadataRecordLine } from './cli-outputs.ts';
import { describeQuorum } from './controllers.ts';
import { brokenPromises, type MetadataWriter } from './metadata-writers.ts';

/** The directory of a node's metadata log. */
function logDirectory(cluster: Cluster, role: ProcessRole, id: number) {
  const settings = readProperties(cluster.configFile(role, id));
  const directories = (settings['metadata.log.dir'] ?? settings['log.dirs']!).split(',');
  return directories.find((directory) => existsSync(join(directory, '__cluster_metadata-0')));
}

/** All metadata on a node's own disk as of `offset`, as records. */
function imageOf(cluster: Cluster, { role, id, offset }: { role: ProcessRole; id: number; offset: number }) {
  return until(`${role} ${id} to have offset ${offset}`, 30_000, async () => {
    const directory = logDirectory(cluster, role, id);
    if (directory === undefined) return undefined;
    const args = [milena, 'metadata', 'at', `${offset}`, directory, '-o', 'ndjson'];
    const { code, stdout } = await run(process.execPath, args, { anyExit: true });
    return code === 0 ? stdout.trim().split('\n').sort() : undefined;
  });
}

/**
 * Checks that all nodes have equal metadata on disk, with every acknowledged write of `writers`. Returns the node
 * count.
 */
export async function disksAgree(cluster: Cluster, controllers: readonly number[], writers: readonly MetadataWriter[]) {
  const { highWatermark } = await describeQuorum(cluster, controllers);
  const nodes = [
    ...controllers.map((id) => ({ role: 'controller' as const, id })),
    ...cluster.ids('broker').map((id) => ({ role: 'broker' as const, id })),
  ];
  let first;
  for (const node of nodes) {
    const lines = await imageOf(cluster, { ...node, offset: highWatermark - 1 });
    first ??= lines.join('\n');
    expect(lines.join('\n') === first, `${node.role} ${node.id} has other metadata at offset ${highWatermark - 1}`);
    const broken = brokenPromises(
      writers,
      lines.map((line): MetadataRecordLine => JSON.parse(line)),
    );
    expect(broken.length === 0, `on ${node.role} ${node.id}: ${broken.slice(0, 5).join('; ')}`);
  }
  return nodes.length;
}
