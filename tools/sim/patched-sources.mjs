// The source files of libs with the patches of all planted bugs, and the esbuild plugin that bundles them.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { applyPatches, locate } from './apply-patches.mjs';
import { BALANCING_BUGS } from './patches/balancing.mjs';
import { BROKER_BUGS } from './patches/broker.mjs';
import { KAFKA_CLIENT_BUGS } from './patches/kafka-client.mjs';
import { MACHINE_BUGS } from './patches/machines.mjs';
import { MIGRATION_BUGS } from './patches/migration.mjs';
import { MIRROR_BUGS } from './patches/mirror.mjs';
import { RAFT_BUGS } from './patches/raft.mjs';
import { SCHEMA_REGISTRY_BUGS } from './patches/schema-registry.mjs';
import { TIERED_STORAGE_BUGS } from './patches/tiered-storage.mjs';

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
  ...MIRROR_BUGS,
];

/** Returns a function that gives the absolute path of the one source file in libs whose path ends with `name`. */
export function createFileFinder() {
  const paths = globSync('libs/*/*/src/**/*.ts', { cwd: root });
  return (name) => {
    const found = paths.filter((path) => path.endsWith(`/${name}`));
    if (found.length !== 1) throw new Error(`${found.length} files have this name, expected 1 [${found.join(', ')}]`);
    return join(root, found[0]);
  };
}

/**
 * The files that have patches, by absolute path, and one message for each patch that does not apply.
 * @returns {{ files: Map<string, { source: string, patches: import('./apply-patches.mjs').LocatedPatch[] }>, errors: string[] }}
 */
export function locatePatches() {
  const findFile = createFileFinder();
  const files = new Map();
  const errors = [];
  for (const { bug, patches } of PATCHED_BUGS) {
    for (const patch of patches) {
      try {
        const path = findFile(patch.file);
        const file = files.get(path) ?? { source: readFileSync(path, 'utf8'), patches: [] };
        file.patches.push({ ...patch, bug, ...locate(file.source, patch) });
        files.set(path, file);
      } catch (error) {
        errors.push(`planted bug "${bug}", ${patch.file}: ${error.message}`);
      }
    }
  }
  return { files, errors };
}

/**
 * An esbuild plugin that applies all patches. The process that loads the bundle must define the global `isPlanted(bug)`.
 * Throws if a patch does not apply.
 * @returns {import('esbuild').Plugin}
 */
export function patchPlugin() {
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
