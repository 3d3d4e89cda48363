// Appends the result of a long run of the endurance test or the simulation to a file of the repository, which the manual
// cites (docs/internals/testing.md#long-runs).
import { execFileSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { RESULTS_FILE } from './full-run.ts';

const FILE = 'docs/internals/long-runs.ndjson';
/** A finding can quote the output of a command. */
const FINDING_CHARACTERS_MAX = 300;

interface LongRun {
  test: 'endurance' | 'simulation';
  /** The variant of the endurance test, or the profile of the simulation. */
  variant: string;
  /** The only seed, or the first one. */
  seed: number;
  /** Repeats the run. */
  command: string;
}

interface Result {
  verdict: 'passed' | 'failed' | 'interrupted';
  figures: Record<string, string | number>;
  /** The first reason why the run has failed. */
  finding?: string | undefined;
}

/**
 * Call it when the run builds the checkout at `root`, which may change later. Returns the function that appends the result, and
 * returns a message that says so.
 */
export function beginLongRun(root: string, run: LongRun) {
  const git = (...args: string[]) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
  const commit = git('rev-parse', '--short=10', 'HEAD');
  // The lines of earlier runs do not change what this one tests.
  const isDirty = git('status', '--porcelain', '--', '.', `:!${FILE}`, `:!${RESULTS_FILE}`) !== '';
  const startedAt = new Date();
  return ({ verdict, figures, finding }: Result) => {
    const { command, ...identity } = run;
    const line = {
      startedAt: startedAt.toISOString(),
      commit,
      isDirty,
      ...identity,
      durationSeconds: Math.round((Date.now() - startedAt.getTime()) / 1000),
      verdict,
      finding: finding?.slice(0, FINDING_CHARACTERS_MAX),
      figures,
      command,
    };
    appendFileSync(join(root, FILE), `${JSON.stringify(line)}\n`);
    return `The result is in ${FILE}. Commit that line.`;
  };
}
