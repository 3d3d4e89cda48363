// Exports another git revision of this repository, so that it can be built with its own tools.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './cluster.ts';
import { expect, run } from './process.ts';

/** Time limit of a build, which may first have to install its dependencies. */
export const BUILD_WITHIN_MS = 600_000;

/** Returns the abbreviated commit hash of a revision. Throws if this clone does not have the revision. */
export async function resolveRevision(revision: string) {
  const args = ['rev-parse', '--verify', '--short', `${revision}^{commit}`];
  const { code, stdout, stderr } = await run('git', args, { cwd: root, anyExit: true });
  expect(code === 0, `revision ${revision} is not in this clone, which may be shallow: ${stderr}`);
  return stdout.trim();
}

/**
 * Calls `use` with a temporary directory that holds the files of `commit`, and then removes the directory unless `use`
 * has moved it.
 */
export async function withExportOf(commit: string, use: (tree: string) => Promise<void>) {
  // An export instead of `git worktree add`, which would leave an entry in .git if this process is killed. It is on the
  // file system of the checkout, for the hard links.
  mkdirSync(join(root, '.milena'), { recursive: true });
  const tree = mkdtempSync(join(root, '.milena', 'revision-'));
  try {
    await run('bash', ['-o', 'pipefail', '-c', 'git archive "$0" | tar -x -C "$1"', commit, tree], { cwd: root });
    await shareDependencies(tree);
    await use(tree);
  } finally {
    rmSync(tree, { recursive: true, force: true });
  }
}

/**
 * Returns the path of a script in an exported revision, given that path without its extension. The tools of older
 * revisions are JavaScript. Throws if the revision has no such script.
 */
export function scriptIn(tree: string, name: string) {
  const script = [`${name}.ts`, `${name}.mjs`].find((path) => existsSync(join(tree, path)));
  expect(script !== undefined, `the revision has no script ${name}`);
  return script;
}

/** Hard-links the installed packages into `tree` if it locks the same ones. Otherwise the tree installs its own. */
async function shareDependencies(tree: string) {
  const isSame = (lock: string) => readFileSync(join(root, lock)).equals(readFileSync(join(tree, lock)));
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
