// `npm run kafka-tests`: runs single classes or methods of Apache Kafka's integration tests against Milena.
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildIfChanged } from '../../../build/if-changed.ts';
import { root } from '../cluster.ts';
import { unmet } from '../prerequisites.ts';
import { mismatches } from './expected-failures.ts';
import { findTests, runTests, selectTests, type Test, type TestResult } from './run-tests.ts';

const USAGE = `Usage: npm run kafka-tests -- [options] [CLASS | CLASS#METHOD]...

Runs Apache Kafka's integration tests against Milena: all of them, or those that are named.
Results, stack traces and the logs of the nodes are written to dist/kafka-tests.

  --list          print the tests instead of running them
  --resume        skip the tests whose last result matches expected-failures.txt
  --attempts N    how often to try a test whose result does not match (default: 2)
  --jobs N        how many classes to run at the same time (default: 1)

Example: npm run kafka-tests -- TopicCommandTest#testCreate`;

const directory = join(root, 'dist', 'kafka-tests');
const resultsFile = join(directory, 'results.ndjson');

function positiveInteger(name: string, text: string) {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${name} must be a positive integer, but is ${text}`);
  return Number(text);
}

function withoutMatchingResult(tests: Test[]) {
  const lines = existsSync(resultsFile) ? readFileSync(resultsFile, 'utf8').trim().split('\n') : [];
  const saved = new Map(
    lines
      .map((line): { name: string; failures: string[] } => JSON.parse(line))
      .map(({ name, failures }) => [name, failures]),
  );
  return tests.filter(({ name, expected }) => !saved.has(name) || mismatches(saved.get(name)!, expected).length > 0);
}

function report({ test, failures, problems, attempt, seconds }: TestResult) {
  appendFileSync(resultsFile, `${JSON.stringify({ name: test.name, failures, attempt, seconds })}\n`);
  const outcome = problems.length > 0 ? 'FAILED' : failures.length > 0 ? 'expected failure' : 'ok';
  console.log(`${outcome.padEnd(16)} ${test.name} (${seconds.toFixed(0)} s, attempt ${attempt})`);
  for (const problem of problems) console.log(`    ${problem}`);
  if (problems.length > 0) process.exitCode = 1;
}

async function main() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      help: { type: 'boolean', short: 'h' },
      list: { type: 'boolean' },
      resume: { type: 'boolean' },
      attempts: { type: 'string', default: '2' },
      jobs: { type: 'string', default: '1' },
    },
  });
  if (values.help) return console.log(USAGE);
  const attempts = positiveInteger('attempts', values.attempts);
  const jobs = positiveInteger('jobs', values.jobs);
  const missing = await unmet(['kafkaTests']);
  if (missing !== undefined) throw new Error(missing);
  const named = positionals.length === 0 ? findTests() : selectTests(findTests(), positionals);
  const tests = values.resume ? withoutMatchingResult(named) : named;
  if (values.list) return tests.forEach(({ name }) => console.log(name));
  buildIfChanged();
  if (!values.resume) rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  await runTests(tests, { jobs, attempts, logDirectory: directory, report });
}

await main().catch((error: Error) => {
  console.error(`kafka-tests: ${error.message}`);
  process.exitCode = 2;
});
