// What the cases in kafka-tests/ have in common.
import { expect } from '../process.ts';
import { temporaryDirectory } from '../temporary-directory.ts';
import { findTests, runTests, selectTests, type TestResult } from './run-tests.ts';
import { SUITES } from './suites.ts';

/** A test fails its case only if it also fails on two fresh clusters. */
const ATTEMPTS = 3;

/** Runs the classes of a suite, and throws unless every result matches expected-failures.txt. */
export async function runSuite(suite: keyof typeof SUITES, note: (text: string) => void) {
  const all = findTests();
  const inSuites = new Set(selectTests(all, Object.values(SUITES).flat()));
  const unlisted = all.filter((test) => !inSuites.has(test)).map(({ name }) => name);
  expect(unlisted.length === 0, `suites.ts does not list ${unlisted.join(', ')}`);
  const tests = selectTests(all, SUITES[suite]);
  const results: TestResult[] = [];
  const logDirectory = temporaryDirectory('milena-kafka-tests');
  const report = (result: TestResult) => {
    results.push(result);
    if (result.attempt > 1) note(`${result.test.name} ran ${result.attempt} times`);
  };
  await runTests(tests, { jobs: 1, attempts: ATTEMPTS, logDirectory, report });
  const problems = results.flatMap((result) => result.problems.map((problem) => `${result.test.name}: ${problem}`));
  expect(problems.length === 0, `${problems.join('\n')}\nRepeat a test with: npm run kafka-tests -- CLASS#METHOD`);
  const byKind = Map.groupBy(results, ({ test }) => test.expected.at(-1)?.kind.toLowerCase() ?? 'passed');
  note([...byKind].map(([kind, { length }]) => `${kind}: ${length}`).join(', '));
}
