// jest.runtime.cjs and jest.environment.cjs rest on Jest's internals, so an upgrade of Jest must pass this.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(__dirname, '..', '..');
const directory = mkdtempSync(join(tmpdir(), 'milena-jest-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Both files have this text, so their order does not matter. */
const SPEC = `
import * as shared from './shared';
interface Unused {}
it('starts clean', async () => {
  expect(process.env.LEFT_BEHIND).toBeUndefined();
  await new Promise((resolve) => setTimeout(resolve, 5));
  console.error('loaded at', ...Object.values(shared));
});
it('throws', () => { throw new Error('here'); });
it('hangs', () => new Promise(() => {}), 1);
it('fails later', () => new Promise((resolve) => setImmediate(() => { setImmediate(resolve); throw new Error('uncaught'); })));
it('leaves state behind', () => {
  process.env.LEFT_BEHIND = 'yes';
  jest.useFakeTimers();
});
`;

it('loads a module once, starts each spec file clean, and reports every kind of failure at its line', () => {
  const specs = join(directory, 'specs');
  mkdirSync(specs);
  writeFileSync(join(specs, 'shared.ts'), 'export const loadedAt: string = `${process.hrtime.bigint()}`;');
  for (const name of ['a', 'b']) writeFileSync(join(specs, `${name}.spec.ts`), SPEC);
  const args = ['node_modules/jest/bin/jest.js', '-i', '--json', '--roots', specs, '--testMatch', '**/*.spec.ts'];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });
  const { testResults } = JSON.parse(stdout);
  const outcome = [
    { title: 'starts clean', status: 'passed' },
    { title: 'throws', failureMessages: [expect.stringMatching(/\.spec\.ts:9:/)] },
    { title: 'hangs', failureMessages: [expect.stringContaining('Exceeded timeout')] },
    { title: 'fails later', failureMessages: [expect.stringContaining('uncaught')] },
    { title: 'leaves state behind', status: 'passed' },
  ];
  expect(testResults).toMatchObject([{ assertionResults: outcome }, { assertionResults: outcome }]);
  const loads = stderr.match(/loaded at \d+/g);
  expect(loads).toEqual([loads?.[0], loads?.[0]]);
});
