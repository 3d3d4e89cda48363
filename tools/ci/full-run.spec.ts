import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { junitReport } from '../conformance/runner/junit-report.ts';
import { openFullRun } from './full-run.ts';
import { commandOf, runStages, type Stage } from './run-stages.ts';

let directory: string;
let product: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'milena-full-run-'));
  product = 'first';
});
afterEach(() => rmSync(directory, { recursive: true }));

const open = ({ seed, defaultSeed = 1 }: { seed?: number; defaultSeed?: number } = {}) =>
  openFullRun({ file: join(directory, 'results'), productHash: () => product, commit: 'c', seed, defaultSeed });
const run = (parts: Stage[]) => runStages(parts, () => undefined);
const commands = (parts: Stage[]) => parts.map(({ steps }) => steps.map((step) => commandOf(step)));
const passing: Stage = { name: 'quick', steps: [{ command: 'true' }] };

it('counts a result only for the product that it was run on', () => {
  run(open().all([passing]));
  expect(open().status([passing])).toEqual({
    isPassed: true,
    lines: ['passed  quick', '1 of 1 parts have passed for the product first with the seed 1'],
  });
  product = 'second';
  expect(open().status([passing])).toMatchObject({ isPassed: false, lines: ['to run  quick', expect.any(String)] });
});

it('records nothing if the product changes during the run', () => {
  const parts = open().all([passing]);
  product = 'second';
  run(parts);
  for (product of ['first', 'second']) expect(open().status([passing]).isPassed).toBe(false);
});

it('repeats the set-up and the steps that have not passed, and believes the last result', () => {
  const flag = join(directory, 'fixed');
  const steps = [{ command: 'true setup', isSetup: true }, { command: 'true' }, { command: `test -e ${flag}` }];
  const parts = [passing, { name: 'simulation', steps }];
  run(open().all(parts));
  expect(open().status(parts).lines.slice(1, 3)).toEqual(['FAILED  simulation', `          test -e ${flag}`]);
  expect(commands(open().remaining(parts))).toEqual([['true setup', `test -e ${flag}`]]);
  writeFileSync(flag, '');
  run(open().remaining(parts));
  expect(open().remaining(parts)).toEqual([]);
  rmSync(flag);
  run(open().all(parts));
  expect(open().status(parts).isPassed).toBe(false);
});

it('repeats only the failed cases of a step', () => {
  const report = join(directory, 'report');
  const writing = (name: string, outcomes: Record<string, 'passed' | 'failed'>) => {
    const cases = Object.entries(outcomes).map(([each, outcome]) => ({ name: each, outcome, seconds: 1, reason: 'r' }));
    writeFileSync(join(directory, name), junitReport(cases));
    return `cp ${join(directory, name)} ${report}`;
  };
  const command = writing('shard', { 'groups/a': 'passed', 'groups/b@secured': 'failed' });
  const repeat = jest.fn(() => writing('repeated', { 'groups/b@secured': 'passed' }));
  const parts = [{ name: 'conformance-1', steps: [{ command, report, repeat }] }];
  run(open().all(parts));
  run(open().remaining(parts));
  expect(repeat.mock.calls).toEqual([[['groups/b@secured']]]);
  expect(open().status(parts).isPassed).toBe(true);
});

it('keeps the seed of a product from commit to commit, unless another one is given', () => {
  run(open({ seed: 7 }).all([passing]));
  expect({ kept: open({ defaultSeed: 2 }).seed, given: open({ seed: 8 }).seed }).toEqual({ kept: 7, given: 8 });
});
