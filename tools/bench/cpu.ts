// Replays fixed requests and reports the brokers' CPU time per thread (docs/internals/testing.md).
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { Note } from '../conformance/harness/case-context.ts';
import { unmet } from '../conformance/harness/prerequisites.ts';
import { expect } from '../conformance/harness/process.ts';
import { KAFKA_WARM_UP_SECONDS } from './compare/rounds.ts';
import { describeConditions, storeResults } from './compare/stored-results.ts';
import { apacheKafka, builtRevision, workingTree } from './cpu/clusters.ts';
import { measureSetup, type Results, type Options } from './cpu/measure.ts';
import { confirmedRegressions, ROUNDS_MIN } from './cpu/regression.ts';
import { reportLines } from './cpu/report.ts';
import { WORKLOADS } from './cpu/workloads.ts';

export const title = 'CPU time per thread for fixed requests';

const USAGE = `Usage: npm run bench -- cpu [WORKLOAD...] [OPTION...]
  --against REVISION   also measure this git revision, which is built once in .milena/bench
  --check              fail if the working tree is clearly more expensive than that revision
  --kafka              also measure Apache Kafka
  --warm-up SECONDS    warm-up of each Kafka cluster (default: ${KAFKA_WARM_UP_SECONDS})
  --rounds N           measured rounds (default: 9)
  --profile DIRECTORY  write a CPU profile of each workload, and print its top functions
  --write              store the results of all workloads, and regenerate docs/reference/performance.md
Workloads (default: all): ${WORKLOADS.map(({ name }) => name).join(', ')}`;

function readOptions() {
  const { values, positionals } = parseArgs({
    args: process.argv.slice(3),
    allowPositionals: true,
    options: {
      against: { type: 'string' },
      check: { type: 'boolean' },
      kafka: { type: 'boolean' },
      'warm-up': { type: 'string', default: `${KAFKA_WARM_UP_SECONDS}` },
      rounds: { type: 'string', default: '9' },
      profile: { type: 'string' },
      write: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  });
  const rounds = Number(values.rounds);
  const kafkaWarmUpSeconds = Number(values['warm-up']);
  const known = WORKLOADS.map(({ name }) => name);
  for (const name of positionals) expect(known.includes(name), `no such workload: ${name}\n${USAGE}`);
  expect(Number.isInteger(rounds) && rounds > 0, '--rounds must be a positive integer');
  expect(Number.isFinite(kafkaWarmUpSeconds) && kafkaWarmUpSeconds >= 0, '--warm-up must be a number of seconds');
  expect(!values.check || values.against !== undefined, '--check needs --against');
  expect(!values.check || rounds >= ROUNDS_MIN, `--check needs at least ${ROUNDS_MIN} rounds`);
  expect(!values.write || (values.kafka && positionals.length === 0), '--write needs --kafka and all workloads');
  return { ...values, rounds, kafkaWarmUpSeconds, names: positionals.length > 0 ? positionals : known };
}

/** Measures the named workloads and those that they are relative to, and prints the results. */
async function measure(names: string[], options: Options) {
  const named = WORKLOADS.filter(({ name }) => names.includes(name));
  const needed = WORKLOADS.filter((each) =>
    named.some(({ name, relativeTo }) => [name, relativeTo].includes(each.name)),
  );
  const results: Results = {};
  for (const workloads of Map.groupBy(needed, ({ setup }) => setup).values()) {
    Object.assign(results, await measureSetup(workloads, options));
    for (const workload of workloads) for (const line of reportLines(workload, results)) options.print(line);
  }
  return results;
}

export async function run(print: Note) {
  const { names, against, check, kafka, profile, write, help, rounds, kafkaWarmUpSeconds } = readOptions();
  if (help) return console.log(USAGE);
  const missing = await unmet(kafka ? ['kcat', 'kafkaTools'] : ['kcat']);
  expect(missing === undefined, `a prerequisite is missing: ${missing}`);
  const baseline = against === undefined ? [] : [await builtRevision(against, print)];
  const conditions = write ? await describeConditions({ usesLibrdkafka: false }) : undefined;
  const options = { sides: [workingTree, ...baseline], rounds, kafkaWarmUpSeconds, print };
  const results = await measure(names, {
    ...options,
    sides: [...options.sides, ...(kafka ? [apacheKafka] : [])],
    profileDirectory: profile && resolve(profile),
  });
  if (write) await storeResults('cpu', { ...conditions, kafkaWarmUpSeconds, rounds, workloads: results });
  if (!check) return;
  const sides = { current: workingTree.name, baseline: baseline[0]!.name };
  const regressed = await confirmedRegressions(results, sides, (suspects) => {
    print(`measuring again with new processes: ${suspects.join(', ')}`);
    return measure(suspects, options);
  });
  if (regressed.length === 0) return print(`no clear regression against ${sides.baseline}`);
  print(`FAILED: clear regression against ${sides.baseline}: ${regressed.join(', ')}`);
  process.exitCode = 1;
}
