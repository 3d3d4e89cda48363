// Runs the same workloads on Apache Kafka and Milena, in interleaved rounds on this machine.
//   npm run bench -- compare [WORKLOAD...] [--rounds N] [--warm-up SECONDS] [--only kafka|milena] [--write]
//   npm run bench -- compare --page
// --write stores the results in tools/bench/results/compare, and regenerates docs/reference/performance.md from the
// stored results of all workloads. --page only regenerates the page. compare/workloads.ts lists the workloads.
import { parseArgs } from 'node:util';
import type { Note } from '../conformance/harness/case-context.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { expect } from '../conformance/harness/process.ts';
import { startKafka, startMilena } from './compare/peers.ts';
import { KAFKA_WARM_UP_SECONDS, printFigures, warmUp } from './compare/rounds.ts';
import { describeConditions, storeResults, writePage } from './compare/stored-results.ts';
import { loadWorkload, workloadNames, type Figures, type Context } from './compare/workloads.ts';

export const title = 'the same workloads on Apache Kafka and Milena, in interleaved rounds';

function readOptions() {
  const { values, positionals } = parseArgs({
    args: process.argv.slice(3),
    allowPositionals: true,
    options: {
      rounds: { type: 'string', default: '5' },
      'warm-up': { type: 'string', default: `${KAFKA_WARM_UP_SECONDS}` },
      only: { type: 'string' },
      write: { type: 'boolean' },
      page: { type: 'boolean' },
    },
  });
  const rounds = Number(values.rounds);
  expect(Number.isInteger(rounds) && rounds > 0, '--rounds must be a positive integer');
  const kafkaWarmUpSeconds = Number(values['warm-up']);
  expect(Number.isFinite(kafkaWarmUpSeconds) && kafkaWarmUpSeconds >= 0, '--warm-up must be a number of seconds');
  expect([undefined, 'kafka', 'milena'].includes(values.only), '--only must be kafka or milena');
  expect(!values.write || values.only === undefined, '--write needs both sides: remove --only');
  for (const name of positionals)
    expect(workloadNames.includes(name), `no such workload: ${name}. Workloads: ${workloadNames.join(', ')}`);
  return { ...values, rounds, kafkaWarmUpSeconds, names: positionals.length > 0 ? positionals : workloadNames };
}

function needsOf({ page, only, names }: ReturnType<typeof readOptions>): Prerequisite[] {
  if (page) return [];
  const ofKafka: Prerequisite[] = only === 'milena' ? [] : ['kafkaTools'];
  const ofRestart: Prerequisite[] = names.includes('coordinator-restart') ? ['rawClient'] : [];
  return ['recordClient', ...ofKafka, ...ofRestart];
}

export const needs = needsOf(readOptions());

export async function run(print: Note) {
  const { names, rounds, kafkaWarmUpSeconds, only, write, page } = readOptions();
  if (page) return writePage();
  const starts = only === undefined ? [startKafka, startMilena] : [only === 'kafka' ? startKafka : startMilena];
  for (const name of names) {
    const workload = await loadWorkload(name);
    const reason = workload.unsupported?.();
    print(`${name}: ${reason === undefined ? workload.title : `skipped: ${reason}`}`);
    if (reason !== undefined) continue;
    const conditions = write ? await describeConditions({ usesLibrdkafka: true }) : undefined;
    const figures: Figures = {};
    const indented = (line: string) => print(`  ${line}`);
    /** Stays empty if the workload has a warm-up of its own. */
    let warmedUp = {};
    const warmUpPeers: Context['warmUp'] = (peers, load) => {
      warmedUp = { kafkaWarmUpSeconds };
      return warmUp(peers, load, kafkaWarmUpSeconds);
    };
    await workload.measure({ starts, rounds, warmUp: warmUpPeers, figures, print: indented });
    printFigures(figures, indented);
    if (write) await storeResults(`compare/${name}`, { ...conditions, ...warmedUp, rounds, figures });
  }
}
