// Records beside each bundle the files that it was built from, with their hashes. `npm start` has no Nx to tell it
// which bundles are stale, and Nx's project graph also counts what only the specs of a lib import.
import { hash } from 'node:crypto';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';
import { root } from '../runtime/bootstrap.mjs';

/** The files that esbuild may read. Its metafile names those that it did. */
const SOURCES = '{libs/*,apps}/*/src/**/*.{ts,tsx,js,css,svg}';
/** The files that any bundle may depend on without importing them. The lock file stands for node_modules. */
const COMMON = [
  '{libs/*,apps}/*/{package,tsconfig}.json',
  'apps/console/src/index.html',
  'docker/systemd/*',
  'tools/build/*',
  '{package-lock.json,tsconfig.base.json,LICENSE}',
];

/** The pages and images of the manual, which the console contains. The examples are projects with their own node_modules. */
export function manualFiles() {
  const paths = globSync(['docs/**/*.md', 'docs/images/*'], { cwd: root, exclude: ['docs/examples'] });
  return paths.map((path) => path.replaceAll('\\', '/')).sort();
}

export interface BundleInputs {
  /** Hash of the common files and of the version of Node. */
  common: string;
  /** Hashes by path. */
  sources: Record<string, string | undefined>;
}

/** The inputs of all bundles as they are now. Read them before a build, so that an edit during it makes it stale. */
export function currentInputs(): BundleInputs {
  const hashesOf = (patterns: string | string[]) =>
    globSync(patterns, { cwd: root, exclude: ['**/*.spec.ts'] })
      .sort()
      .map((path) => [path.replaceAll('\\', '/'), hash('sha1', readFileSync(join(root, path)))] as const);
  return {
    common: hash('sha1', JSON.stringify([process.version, hashesOf(COMMON)])),
    sources: Object.fromEntries(hashesOf([SOURCES, ...manualFiles()])),
  };
}

/** The part of `all` that these builds have read. */
export function inputsOf(metafiles: Metafile[], all: BundleInputs): BundleInputs {
  const read = metafiles.flatMap(({ inputs }) => Object.keys(inputs));
  return { common: all.common, sources: Object.fromEntries(read.map((path) => [path, all.sources[path]])) };
}

/** The file that holds the inputs of an app's bundle, as JSON. */
export const inputsFileOf = (app: string) => join(root, 'dist', 'apps', app, '.inputs.json');

export function isUpToDate(app: string, current: BundleInputs): boolean {
  if (!existsSync(inputsFileOf(app))) return false;
  const { common, sources }: BundleInputs = JSON.parse(readFileSync(inputsFileOf(app), 'utf8'));
  return common === current.common && Object.entries(sources).every(([path, was]) => current.sources[path] === was);
}
