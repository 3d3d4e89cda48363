// The source files of libs with the patches of all planted bugs, and the esbuild plugin that bundles them.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { applyPatches, locate, type LocatedPatch } from './apply-patches.ts';
import { BACKUP_BUGS } from './patches/backup.ts';
import { BALANCING_BUGS } from './patches/balancing.ts';
import { BROKER_BUGS } from './patches/broker.ts';
import { KAFKA_CLIENT_BUGS } from './patches/kafka-client.ts';
import { MACHINE_BUGS } from './patches/machines.ts';
import { MIGRATION_BUGS } from './patches/migration.ts';
import { MIRROR_BUGS } from './patches/mirror.ts';
import { RAFT_BUGS } from './patches/raft.ts';
import { SCHEMA_REGISTRY_BUGS } from './patches/schema-registry.ts';
import { TIERED_STORAGE_BUGS } from './patches/tiered-storage.ts';
import { WRITER_BUGS } from './patches/writer.ts';
import { ZOOKEEPER_BUGS } from './patches/zookeeper.ts';

export const root = join(import.meta.dirname, '..', '..');

/** Every planted bug that is a patch. The simulation's `PLANTED_BUGS` lists those that are faulty ports. */
export const PATCHED_BUGS = [
  ...RAFT_BUGS,
  ...BROKER_BUGS,
  ...BALANCING_BUGS,
  ...MACHINE_BUGS,
  ...MIGRATION_BUGS,
  ...KAFKA_CLIENT_BUGS,
  ...SCHEMA_REGISTRY_BUGS,
  ...TIERED_STORAGE_BUGS,
  ...BACKUP_BUGS,
  ...MIRROR_BUGS,
  ...WRITER_BUGS,
  ...ZOOKEEPER_BUGS,
];

/** Returns a function that gives the absolute path of the one source file in libs whose path ends with `name`. */
export function createFileFinder() {
  const paths = globSync('libs/*/*/src/**/*.ts', { cwd: root });
  return (name: string) => {
    const found = paths.filter((path) => path.endsWith(`/${name}`));
    if (found.length !== 1) throw new Error(`${found.length} files have this name, expected 1 [${found.join(', ')}]`);
    return join(root, found[0]!);
  };
}

/** The files that have patches, by absolute path, and one message for each patch that does not apply. */
export function locatePatches() {
  const findFile = createFileFinder();
  const files = new Map<string, { source: string; patches: LocatedPatch[] }>();
  const errors: string[] = [];
  for (const { bug, patches } of PATCHED_BUGS) {
    for (const patch of patches) {
      try {
        const path = findFile(patch.file);
        const file = files.get(path) ?? { source: readFileSync(path, 'utf8'), patches: [] };
        file.patches.push({ ...patch, bug, ...locate(file.source, patch) });
        files.set(path, file);
      } catch (error) {
        errors.push(`planted bug "${bug}", ${patch.file}: ${error instanceof Error ? error.message : error}`);
      }
    }
  }
  return { files, errors };
}

/**
 * An esbuild plugin that applies all patches. The process that loads the bundle must define the global `isPlanted(bug)`.
 * Throws if a patch does not apply.
 */
export function patchPlugin(): Plugin {
  const { files, errors } = locatePatches();
  if (errors.length > 0) throw new Error(`failed to apply tools/sim/patches:\n${errors.join('\n')}`);
  return {
    name: 'planted-bugs',
    setup: (build) =>
      build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const file = files.get(path);
        return file && { contents: applyPatches(file.source, file.patches), loader: 'ts' };
      }),
  };
}
