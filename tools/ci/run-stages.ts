// Runs the stages of a CI run and adds up their results. Uses Node 20's built-ins only, because nothing is installed yet.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { performance } from 'node:perf_hooks';

/** A step that takes this long is considered hung. */
const STEP_TIMEOUT_MS = 150 * 60_000;

export interface Step {
  /** Words separated by spaces, without quoting. */
  command: string;
  /** Where the command writes its test counts: Jest's JSON, or JUnit XML. */
  report?: string;
}
export interface Stage {
  name: string;
  steps: Step[];
  /** Whether a failed step ends the whole run. */
  failFast?: boolean;
  /** The command that runs the stage again with the same seed. */
  repeat?: string;
}
interface Counts {
  passed: number;
  failed: number;
  skipped: number;
}

/**
 * Runs the stages in order, then prints the time of each stage and step, and last `N passed, N failed, N skipped`.
 * A step counts as the tests in its report, or as one test if it has no report or is not run.
 * @returns Whether everything passed.
 */
export function runStages(stages: Stage[], print: (line: string) => void = console.log): boolean {
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  const total = { passed: 0, failed: 0, skipped: 0 };
  const summary = [];
  let isAborted = false;
  for (const { name, steps, failFast = false, repeat } of stages) {
    const stageStart = elapsed();
    const rows = [];
    // Printed first too, because a run that is killed prints no summary.
    if (repeat !== undefined) print(`== ${name}, to repeat it: ${repeat}`);
    for (const { command, report } of steps) {
      const stepStart = elapsed();
      if (!isAborted) print(`== ${name}: ${command}`);
      const counts = isAborted ? { passed: 0, failed: 0, skipped: 1 } : runStep(command, report, print);
      const outcome = isAborted ? 'not run' : counts.failed > 0 ? 'FAILED' : 'ok';
      rows.push(`${clock(elapsed() - stepStart)}    ${outcome.padEnd(7)} ${command}`);
      for (const key of ['passed', 'failed', 'skipped'] as const) total[key] += counts[key];
      if (failFast && counts.failed > 0) isAborted = true;
    }
    summary.push(`${clock(elapsed() - stageStart)}  ${repeat ?? name}`, ...rows);
  }
  for (const line of ['== summary (minutes:seconds)', ...summary, `${clock(elapsed())}  total`]) print(line);
  print(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`);
  return total.failed === 0;
}

const clock = (seconds: number) =>
  `${Math.floor(seconds / 60)}:${`${Math.floor(seconds % 60)}`.padStart(2, '0')}`.padStart(6);

function runStep(command: string, report: string | undefined, print: (line: string) => void): Counts {
  if (report !== undefined) rmSync(report, { force: true });
  const [program = '', ...args] = command.split(' ');
  const { status, error } = spawnSync(program, args, { stdio: 'inherit', timeout: STEP_TIMEOUT_MS });
  if (error !== undefined) print(`failed to run ${command}: ${error.message}`);
  if (report === undefined) return { passed: status === 0 ? 1 : 0, failed: status === 0 ? 0 : 1, skipped: 0 };
  const counts = readCounts(report);
  if (counts === undefined) {
    print(`${command} wrote no complete report to ${report}`);
    return { passed: 0, failed: 1, skipped: 0 };
  }
  // A command can fail outside of any test, for example when a spec file does not compile.
  return status === 0 ? counts : { ...counts, failed: Math.max(1, counts.failed) };
}

type JestCounts = Record<
  'numPassedTests' | 'numFailedTests' | 'numPendingTests' | 'numTodoTests' | 'numRuntimeErrorTestSuites',
  number
>;

function readCounts(report: string): Counts | undefined {
  const text = existsSync(report) ? readFileSync(report, 'utf8') : '';
  const junit = /<testsuite [^>]*tests="(\d+)" failures="(\d+)" skipped="(\d+)"/.exec(text);
  if (junit !== null) {
    const [, tests = 0, failed = 0, skipped = 0] = junit.map(Number);
    return { passed: tests - failed - skipped, failed, skipped };
  }
  try {
    const jest: JestCounts = JSON.parse(text);
    const failed = jest.numFailedTests + jest.numRuntimeErrorTestSuites;
    return { passed: jest.numPassedTests, failed, skipped: jest.numPendingTests + jest.numTodoTests };
  } catch {
    return undefined;
  }
}
