// Builds and unpacks release archives, of this checkout or of another revision.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './cluster.mjs';
import { expect, run } from './process.mjs';

const RELEASE = 'tools/release/release.mjs';
const BUILD_WITHIN_MS = 600_000;

/**
 * Builds the archives of this checkout in the directory `out`.
 * @param {string} out
 * @param {{ level?: number, services?: string[] }} [options] The gzip level (default: none, the fastest), and the
 *   services (default: all).
 */
export async function buildArchives(out, { level = 0, services = [] } = {}) {
  const args = [RELEASE, '--out', out, '--level', `${level}`, ...services];
  await run(process.execPath, args, { cwd: root, timeoutMs: BUILD_WITHIN_MS });
}

/**
 * Builds the archives of a git revision in `out`, with that revision's own tools, and returns its commit hash. Throws
 * if the revision is unknown or cannot build archives.
 */
export async function buildArchivesOf(revision, out) {
  const git = (...args) => run('git', args, { cwd: root, anyExit: true });
  const resolved = await git('rev-parse', '--verify', '--short', `${revision}^{commit}`);
  expect(resolved.code === 0, `revision ${revision} is not in this clone, which may be shallow: ${resolved.stderr}`);
  const commit = resolved.stdout.trim();
  const hasTool = (await git('cat-file', '-e', `${commit}:${RELEASE}`)).code === 0;
  expect(hasTool, `${revision} (${commit}) cannot build release archives, because it has no ${RELEASE}`);
  // An export instead of `git worktree add`, which would leave an entry in .git if this process is killed. It is on the
  // file system of the checkout, for the hard links.
  mkdirSync(join(root, '.milena'), { recursive: true });
  const tree = mkdtempSync(join(root, '.milena', 'revision-'));
  try {
    await run('bash', ['-o', 'pipefail', '-c', 'git archive "$0" | tar -x -C "$1"', commit, tree], { cwd: root });
    await shareDependencies(tree);
    const args = ['tools/runtime/exec.mjs', RELEASE, '--out', out, '--level', '0'];
    await run(process.execPath, args, { cwd: tree, timeoutMs: BUILD_WITHIN_MS }).catch((error) => {
      throw new Error(`${revision} (${commit}) failed to build its release archives: ${error.message}`);
    });
    return commit;
  } finally {
    rmSync(tree, { recursive: true, force: true });
  }
}

/** Hard-links the installed packages into `tree` if it locks the same ones. Otherwise the tree installs its own. */
async function shareDependencies(tree) {
  const isSame = (lock) => readFileSync(join(root, lock)).equals(readFileSync(join(tree, lock)));
  if (!['package-lock.json', 'tools/runtime/package-lock.json'].every(isSame)) return;
  const installed = ['node_modules', '.runtime'].filter((directory) => existsSync(join(root, directory)));
  // Some file systems cannot link. An incomplete copy is removed, so that the tree installs its own.
  const { code } = await run('cp', ['-al', ...installed, tree], {
    cwd: root,
    anyExit: true,
    timeoutMs: BUILD_WITHIN_MS,
  });
  if (code !== 0) for (const directory of installed) rmSync(join(tree, directory), { recursive: true, force: true });
}

/**
 * Unpacks each archive of `directory` into an empty directory of its own below `into`.
 * @returns {Promise<Record<string, { home: string, command: string, archiveBytes: number }>>} By service: the unpacked
 *   directory, the path of the launcher, and the size of the archive.
 */
export async function unpackArchives(directory, into) {
  const unpacked = [];
  for (const file of readdirSync(directory)) {
    const [, name, service] = /^(milena-([a-z-]+)-\d.*)\.tar\.gz$/.exec(file) ?? [];
    if (name === undefined) continue;
    mkdirSync(join(into, service), { recursive: true });
    await run('tar', ['-xzf', join(directory, file), '-C', join(into, service)], { timeoutMs: BUILD_WITHIN_MS });
    const home = join(into, service, name);
    const command = join(home, 'bin', service === 'cli' ? 'milena' : `milena-${service}`);
    unpacked.push([service, { home, command, archiveBytes: statSync(join(directory, file)).size }]);
  }
  return Object.fromEntries(unpacked);
}
