import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beginLongRun } from './long-runs.ts';

const RUN = { test: 'endurance', variant: 'default', seed: 7, command: 'npm run endurance' } as const;
const PASSED = { verdict: 'passed', figures: { records: 5 } } as const;

let root: string;
const git = (...args: string[]) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
const commit = () => git('-c', 'user.name=a', '-c', 'user.email=a@example.com', 'commit', '--allow-empty', '-m', 'a');
const lines = () =>
  readFileSync(join(root, 'docs/internals/long-runs.ndjson'), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line));

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'milena-long-runs-'));
  mkdirSync(join(root, 'docs/internals'), { recursive: true });
  git('init', '--quiet');
  commit();
});
afterEach(() => rmSync(root, { recursive: true }));

it('appends one line for each run, and does not count those lines as changes', () => {
  beginLongRun(root, RUN)(PASSED);
  beginLongRun(root, RUN)({ verdict: 'failed', figures: {}, finding: 'two\nlines' });
  expect(lines()).toMatchObject([
    { ...RUN, ...PASSED, isDirty: false, durationSeconds: expect.any(Number) },
    { verdict: 'failed', finding: 'two\nlines', isDirty: false },
  ]);
});

it('records the commit and the changes that the checkout had when the run began', () => {
  writeFileSync(join(root, 'new.ts'), '');
  const tested = git('rev-parse', '--short=10', 'HEAD');
  const record = beginLongRun(root, RUN);
  git('add', '.');
  commit();
  record(PASSED);
  expect(lines()).toMatchObject([{ commit: tested, isDirty: true }]);
});
