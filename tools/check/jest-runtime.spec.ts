// jest.runtime.cjs, jest.environment.cjs and jest.expect.cjs rest on Jest's internals, so an upgrade of Jest must pass this.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect as jestExpect } from 'expect';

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
it('throws', () => { expect(1).toBe(2); });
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

/** The matcher, the actual value, and the arguments. */
const CHECKS: [string, unknown, ...unknown[]][] = [
  ['toBe', 0, -0],
  ['toBe', NaN, NaN],
  ['toEqual', { a: [1], b: undefined }, { a: [1] }],
  ['toEqual', new Map([[1, 2]]), new Map([[1, 3]])],
  ['toStrictEqual', { b: undefined }, {}],
  ['toMatchObject', { a: 'text', b: 1 }, { a: expect.stringContaining('x') }],
  ['toMatchObject', { a: 1 }, { a: expect.any(String) }],
  ['toContainEqual', [{ a: 1 }], { a: 1 }],
  ['toHaveProperty', { a: undefined }, 'a'],
  ['toHaveLength', 5, 1],
  ['toBeUndefined', null],
  ['toThrow', () => JSON.parse('{'), SyntaxError],
  ['toThrow', () => undefined],
  ['toHaveBeenCalled', jest.fn()],
];

/** The message with which a check fails, without stack frames; undefined if it passes. */
function failureOf(expectation: object, matcher: string, args: unknown[]): string | undefined {
  try {
    Reflect.apply(Reflect.get(expectation, matcher), expectation, args);
    return undefined;
  } catch (error) {
    return (error as Error).message.replace(/\n +at .*/g, '');
  }
}

// Jest's own `expect` is the oracle here, because the other one is under test.
it.each(CHECKS)('has the verdict and the message of Jest for %s of %p', (matcher, actual, ...args) => {
  const both = (each: { not: object }) => [each, each.not].map((expectation) => failureOf(expectation, matcher, args));
  jestExpect(both(expect(actual))).toEqual(both(jestExpect(actual)));
});

it('compares buffers by their bytes', () => {
  const verdicts = ['ab', 'ac', 'a'].map((text) =>
    failureOf(expect([Buffer.from('ab')]), 'toEqual', [[Buffer.from(text)]]),
  );
  jestExpect(verdicts.map((failure) => failure === undefined)).toEqual([true, false, false]);
});
