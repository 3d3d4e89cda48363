// Runs Apache Kafka's integration tests against Milena, and compares the results with expected-failures.txt.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { kafkaTestClasses } from '../prerequisites.ts';
import { mismatches, parseExpectedFailures, type ExpectedFailure } from './expected-failures.ts';
import { TestWorker } from './test-worker.ts';

export interface Test {
  /** `CLASS#METHOD`, without the package. */
  name: string;
  /** Without the package. */
  className: string;
  /** `CLASS#METHOD`, with the package. */
  qualifiedName: string;
  expected: ExpectedFailure[];
}

/** Returns every test in Kafka's jars. Throws if expected-failures.txt names another one. */
export function findTests(): Test[] {
  const entries = parseExpectedFailures(readFileSync(join(import.meta.dirname, 'expected-failures.txt'), 'utf8'));
  const qualifiedNames = readFileSync(join(kafkaTestClasses(), 'tests.txt'), 'utf8').trim().split('\n');
  const tests = qualifiedNames.map((qualifiedName) => {
    const name = qualifiedName.slice(qualifiedName.lastIndexOf('.') + 1);
    const expected = entries.filter(({ test }) => test === name);
    return { name, className: name.slice(0, name.indexOf('#')), qualifiedName, expected };
  });
  const unknown = entries.find(({ test }) => !tests.some(({ name }) => name === test));
  if (unknown !== undefined) throw new Error(`expected-failures.txt lists ${unknown.test}, which does not exist`);
  return tests;
}

/**
 * Returns the tests of the given classes and methods. Throws if a name matches no test.
 * @param names `CLASS` or `CLASS#METHOD`.
 */
export function selectTests(tests: Test[], names: string[]) {
  return names.flatMap((wanted) => {
    const found = tests.filter(({ name, className }) => wanted === name || wanted === className);
    if (found.length === 0) throw new Error(`Kafka has no integration test ${wanted}`);
    return found;
  });
}

export interface TestResult {
  test: Test;
  /** Failures of the last attempt, expected or not. */
  failures: string[];
  /** How the last attempt differs from expected-failures.txt. */
  problems: string[];
  /** Number of the last attempt, from 1. */
  attempt: number;
  seconds: number;
}

/**
 * Runs the tests, each class in one of `jobs` JVMs. Many tests assume an idle machine, and a reused cluster retains its
 * internal topics, so a test whose result is not the expected one is repeated on a fresh cluster.
 */
export async function runTests(
  tests: Test[],
  {
    jobs,
    attempts,
    logDirectory,
    report,
  }: { jobs: number; attempts: number; logDirectory: string; report: (result: TestResult) => void },
) {
  const classes = Map.groupBy(tests, ({ className }) => className).values();
  const runJob = async (_: unknown, index: number) => {
    const worker = new TestWorker(join(logDirectory, `job-${index + 1}.log`));
    // The jobs share the iterator, so each takes the next class that no other has taken.
    for (const ofClass of classes) for (const test of ofClass) report(await runTest(worker, test, attempts));
    await worker.stop();
  };
  await Promise.all(Array.from({ length: jobs }, runJob));
}

async function runTest(worker: TestWorker, test: Test, attempts: number): Promise<TestResult> {
  const started = performance.now();
  for (let attempt = 1; ; attempt += 1) {
    const failures = await worker.run(test.qualifiedName, attempt === 1 ? 'reuse' : 'fresh');
    const problems = mismatches(failures, test.expected);
    // A crash is never the fault of the test.
    const hasCrashed = problems.some((problem) => problem.startsWith('NodeCrash'));
    if (problems.length === 0 || hasCrashed || attempt === attempts)
      return { test, failures, problems, attempt, seconds: (performance.now() - started) / 1000 };
  }
}
