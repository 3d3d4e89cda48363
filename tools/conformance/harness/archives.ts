// Builds and unpacks release archives, of this checkout or of another revision.
import { mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './cluster.ts';
import { run } from './process.ts';
import { BUILD_WITHIN_MS, resolveRevision, scriptIn, withExportOf } from './revisions.ts';

/** Unpacked archives, by service or `cli`. */
export type Release = Record<string, { home: string; command: string; archiveBytes: number }>;

const RELEASE = 'tools/release/release';

/**
 * Builds the archives of this checkout in the directory `out`.
 * @param options The gzip level (default: none, the fastest), and the services (default: all).
 */
export async function buildArchives(
  out: string,
  { level = 0, services = [] }: { level?: number; services?: readonly string[] } = {},
) {
  const args = [`${RELEASE}.ts`, '--out', out, '--level', `${level}`, ...services];
  await run(process.execPath, args, { cwd: root, timeoutMs: BUILD_WITHIN_MS });
}

/**
 * Builds the archives of a git revision in `out`, with that revision's own tools, and returns its commit hash. Throws
 * if the revision is unknown or cannot build archives.
 */
export async function buildArchivesOf(revision: string, out: string) {
  const commit = await resolveRevision(revision);
  await withExportOf(commit, async (tree) => {
    const args = ['tools/runtime/exec.mjs', scriptIn(tree, RELEASE), '--out', out, '--level', '0'];
    await run(process.execPath, args, { cwd: tree, timeoutMs: BUILD_WITHIN_MS }).catch((error: Error) => {
      throw new Error(`${revision} (${commit}) failed to build its release archives: ${error.message}`);
    });
  });
  return commit;
}

/**
 * Unpacks each archive of `directory` into an empty directory of its own below `into`.
 * @returns By service: the unpacked directory, the path of the launcher, and the size of the archive.
 */
export async function unpackArchives(directory: string, into: string): Promise<Release> {
  const unpacked: [string, Release[string]][] = [];
  for (const file of readdirSync(directory)) {
    const [, name, service] = /^(milena-([a-z-]+)-\d.*)\.tar\.gz$/.exec(file) ?? [];
    if (name === undefined || service === undefined) continue;
    mkdirSync(join(into, service), { recursive: true });
    await run('tar', ['-xzf', join(directory, file), '-C', join(into, service)], { timeoutMs: BUILD_WITHIN_MS });
    const home = join(into, service, name);
    const command = join(home, 'bin', service === 'cli' ? 'milena' : `milena-${service}`);
    unpacked.push([service, { home, command, archiveBytes: statSync(join(directory, file)).size }]);
  }
  return Object.fromEntries(unpacked);
}
