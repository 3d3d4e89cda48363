// What CI derives from the commit under test: a number that selects seeds and cases, and the paths that changed.
import { execFileSync } from 'node:child_process';

const SECONDS_PER_DAY = 86_400;

const git = (...args) => execFileSync('git', args, { encoding: 'utf8', maxBuffer: 64 << 20 }).trim();

/**
 * A number below 2^28 that differs from commit to commit. It comes from the hash of the commit's tree, so a commit
 * that is reworded, squashed or merged without a change of content gets the seeds and cases that its author ran.
 */
export const commitNumber = () => Number.parseInt(git('rev-parse', 'HEAD^{tree}').slice(0, 7), 16);

/**
 * The files that differ between the working tree and a base commit. The base is `CI_BASE` if that is set, else the
 * point where the branch left origin/main, else (on main itself) the newest commit a day older than HEAD.
 */
export function changedPaths() {
  const base = process.env.CI_BASE || branchPoint() || dayOldCommit() || 'HEAD';
  const changed = [git('diff', '--name-only', base, '--'), git('ls-files', '--others', '--exclude-standard')];
  return changed.flatMap((output) => output.split('\n')).filter((path) => path !== '');
}

function branchPoint() {
  if (git('branch', '--remotes', '--list', 'origin/main') === '') return undefined;
  const base = git('merge-base', 'HEAD', 'origin/main');
  return base === git('rev-parse', 'HEAD') ? undefined : base;
}

function dayOldCommit() {
  const committedAt = Number(git('log', '-1', '--format=%ct'));
  return git('rev-list', '-1', '--first-parent', `--before=${committedAt - SECONDS_PER_DAY}`, 'HEAD');
}
