// What CI derives from the commit under test: the paths that changed, and the revision whose CPU cost it must not exceed.
import { execFileSync, spawnSync } from 'node:child_process';

const SECONDS_PER_DAY = 86_400;
/** Stands in for the last release until there is one (docs/internals/preparing-a-release.md). */
const BASELINE_COMMIT = '32f2c1cb';

const git = (...args: string[]) => execFileSync('git', args, { encoding: 'utf8', maxBuffer: 64 << 20 }).trim();
/** For commands that look for a commit: the output is empty when there is none. */
const findCommit = (...args: string[]) => spawnSync('git', args, { encoding: 'utf8' }).stdout.trim();

/**
 * The files that differ between the working tree and a base commit. The base is `CI_BASE` if that is set, else the
 * point where the branch left origin/main, else (on main itself) the newest commit a day older than HEAD.
 */
export function changedPaths() {
  const base = configuredBase() || branchPoint() || dayOldCommit() || 'HEAD';
  const changed = [git('diff', '--name-only', base, '--'), git('ls-files', '--others', '--exclude-standard')];
  return changed.flatMap((output) => output.split('\n')).filter((path) => path !== '');
}

/** The tag of the newest release before HEAD, or the baseline commit if there is none. */
export const lastRelease = () =>
  findCommit('describe', '--tags', '--abbrev=0', '--match', 'v[0-9]*', 'HEAD^') || BASELINE_COMMIT;

function configuredBase() {
  const { CI_BASE = '' } = process.env;
  if (CI_BASE === '') return '';
  const base = findCommit('rev-parse', '--verify', '--quiet', `${CI_BASE}^{commit}`);
  if (base === '') console.error(`ci: ignoring CI_BASE, because this clone has no commit ${CI_BASE}`);
  return base;
}

function branchPoint() {
  const base = findCommit('merge-base', 'HEAD', 'origin/main');
  return base === git('rev-parse', 'HEAD') ? '' : base;
}

function dayOldCommit() {
  const committedAt = Number(git('log', '-1', '--format=%ct'));
  return findCommit('rev-list', '-1', '--first-parent', `--before=${committedAt - SECONDS_PER_DAY}`, 'HEAD');
}
