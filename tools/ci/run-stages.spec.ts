import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runStages, type Stage } from './run-stages.ts';

const directory = mkdtempSync(join(tmpdir(), 'milena-ci-'));
afterAll(() => rmSync(directory, { recursive: true }));
let files = 0;

/** A step that writes `text` as its report and exits with `code`. */
function reporting(text: string, code: number) {
  const script = join(directory, `${(files += 1)}.sh`);
  const report = join(directory, `${files}.report`);
  writeFileSync(script, `cat > ${report} <<'END'\n${text}\nEND\nexit ${code}`);
  return { command: `sh ${script}`, report };
}

const jestReport = (counts: Record<string, number>) =>
  JSON.stringify({ numFailedTests: 0, numRuntimeErrorTestSuites: 0, numPendingTests: 0, numTodoTests: 0, ...counts });

function run(...stages: Stage[]) {
  const lines: string[] = [];
  return { isGreen: runStages(stages, (line) => lines.push(line)), closingLine: lines.at(-1) };
}

it('adds up Jest reports, JUnit reports and steps without a report', () => {
  const steps = [
    reporting(jestReport({ numPassedTests: 100, numPendingTests: 1 }), 0),
    reporting('<testsuite name="conformance" tests="12" failures="0" skipped="2">', 0),
    { command: 'true' },
  ];
  expect(run({ name: 'all', steps })).toEqual({ isGreen: true, closingLine: '111 passed, 0 failed, 3 skipped' });
});

it.each([
  ['exits with an error, like a simulation that finds a violation', () => ({ command: 'false' })],
  ['cannot be started', () => ({ command: 'no-such-program' })],
  ['writes no report', () => ({ command: 'true', report: join(directory, 'missing') })],
  ['writes half a report', () => reporting('{"numPassedTests": 5', 0)],
  ['fails although its report shows no failure', () => reporting(jestReport({ numPassedTests: 0 }), 1)],
  [
    'succeeds although its report shows a failure',
    () => reporting(jestReport({ numPassedTests: 0, numFailedTests: 1 }), 0),
  ],
])('counts a failure for a step that %s, and continues', (_, step) => {
  const outcome = run({ name: 'first', steps: [step()] }, { name: 'second', steps: [{ command: 'true' }] });
  expect(outcome).toEqual({ isGreen: false, closingLine: '1 passed, 1 failed, 0 skipped' });
});

it('does not count the report of an earlier run', () => {
  const report = join(directory, 'earlier');
  writeFileSync(report, jestReport({ numPassedTests: 7 }));
  expect(run({ name: 'all', steps: [{ command: 'true', report }] }).closingLine).toBe('0 passed, 1 failed, 0 skipped');
});

it('runs nothing after a failure in a fail-fast stage', () => {
  const touch = { command: `touch ${join(directory, 'ran')}` };
  const outcome = run(
    { name: 'quick', failFast: true, steps: [{ command: 'false' }, touch] },
    { name: 'slow', steps: [touch] },
  );
  expect(outcome).toEqual({ isGreen: false, closingLine: '0 passed, 1 failed, 2 skipped' });
  expect(existsSync(join(directory, 'ran'))).toBe(false);
});
