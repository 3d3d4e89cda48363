// `npm run conformance`: runs unmodified clients and Apache Kafka's own tools against real Milena processes.
import { randomInt } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { buildIfChanged } from '../build/if-changed.ts';
import { changedPaths } from '../ci/commit.ts';
import { unmet, unsupported } from './harness/prerequisites.ts';
import { distancesFromChange } from './runner/distances-from-change.ts';
import { readDurations, writeDurations } from './runner/durations.ts';
import { findCases, TIERS, type Case } from './runner/find-cases.ts';
import { junitReport, type CaseResult } from './runner/junit-report.ts';
import { abortCases, runCase } from './runner/run-case.ts';
import { plannedSeconds, selectNearest, selectShard } from './runner/select-cases.ts';

const USAGE = `Usage: npm run conformance -- [options]

Runs every case, or those that the options select.

  --list           print the selected cases instead of running them
  --only TEXT      cases whose name contains TEXT; may be repeated
  --tier TIER      cases of one tier: ${TIERS.join(', ')}
  --shard I/N      part I of N parts of about equal duration
  --nearest N      the cases nearest to the change, as many as their recorded times fit into N seconds
  --rounds N       the long version of the cases that have one, without a timeout
  --seed N         repeat the random choices of an earlier run; a failure prints its seed
  --patient        extend the deadlines of the cases, so that a slow machine gives the same verdict
  --all-needs      fail a case whose prerequisites cannot be installed, instead of skipping it;
                   a case that the machine's kernel cannot run is still skipped
  --junit FILE     write a JUnit XML report
  --record         write the durations of the cases that pass to tools/conformance/durations.json

Example: npm run conformance -- --only groups/`;

const durations = readDurations();
const options = readOptions();
const results: CaseResult[] = [];

function exitWithUsageError(message: unknown): never {
  console.error(`conformance: ${message}\nRun \`npm run conformance -- --help\` for the options.`);
  process.exit(2);
}

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        help: { type: 'boolean', short: 'h' },
        list: { type: 'boolean' },
        only: { type: 'string', multiple: true },
        tier: { type: 'string' },
        shard: { type: 'string', default: '1/1' },
        nearest: { type: 'string' },
        rounds: { type: 'string' },
        seed: { type: 'string' },
        patient: { type: 'boolean' },
        'all-needs': { type: 'boolean' },
        junit: { type: 'string' },
        record: { type: 'boolean' },
      },
    });
    const [, index = 0, count = 0] = (/^(\d+)\/(\d+)$/.exec(values.shard) ?? []).map(Number);
    if (index < 1 || index > count) throw new Error(`--shard must look like 1/3, but is ${values.shard}`);
    if (values.tier !== undefined && !TIERS.includes(values.tier))
      throw new Error(`--tier must be one of ${TIERS.join(', ')}, but is ${values.tier}`);
    if (values.record && values.rounds !== undefined) throw new Error('--record cannot be combined with --rounds');
    const nearest = integer('nearest', values.nearest, 0);
    const rounds = integer('rounds', values.rounds, 1);
    const seed = integer('seed', values.seed, 0) ?? randomInt(2 ** 31);
    return { ...values, shard: { index, count }, nearest, rounds, seed };
  } catch (error) {
    exitWithUsageError(error instanceof Error ? error.message : error);
  }
}

function integer(name: string, text: string | undefined, min: number) {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= min) return Number(text);
  throw new Error(`--${name} must be an integer of at least ${min}, but is ${text}`);
}

async function select(all: Case[]) {
  const { only = [''], tier, shard, nearest } = options;
  const unknown = only.find((text) => !all.some(({ name }) => name.includes(text)));
  if (unknown !== undefined) exitWithUsageError(`no case has "${unknown}" in its name; --list shows the names`);
  const matching = all.filter(
    (each) => only.some((text) => each.name.includes(text)) && each.tier === (tier ?? each.tier),
  );
  if (matching.length === 0) exitWithUsageError(`no case matches both --only and --tier ${tier}`);
  const cases = selectShard(matching, { ...shard, durations });
  if (nearest === undefined) return { selected: cases, omitted: [] };
  // The gate runs the core tier first, which installs its prerequisites.
  const installed = all.filter((each) => each.tier === 'core').flatMap(({ needs }) => needs);
  const distances = await distancesFromChange(cases, changedPaths());
  return selectNearest(cases, { distances, budgetSeconds: nearest, durations, installed });
}

function list(cases: Case[]) {
  const width = Math.max(0, ...cases.map(({ name }) => name.length));
  for (const each of cases) {
    const seconds = `${durations.cases[each.name] ?? '?'} s`.padStart(5);
    console.log(`${each.name.padEnd(width)}  ${each.tier.padEnd(8)}  ${seconds}  ${each.title}`);
  }
  const minutes = Math.ceil(plannedSeconds(cases, durations) / 60);
  console.log(`${cases.length} cases, about ${minutes} min with the installation of their prerequisites`);
}

function report(result: CaseResult) {
  const { name, outcome, seconds, reason, notes } = result;
  results.push(result);
  if (outcome === 'skipped') return console.log(`SKIPPED ${name}: ${reason}`);
  console.log(`${outcome === 'passed' ? 'ok     ' : 'FAILED '} ${name} (${seconds.toFixed(0)} s)`);
  for (const text of [notes, reason]) if (text) console.log(text.replaceAll(/^/gm, '        '));
}

/** Reports the cases that no installation would let this machine run as skipped, and returns the others. */
function skipUnsupported(cases: Case[]) {
  const runnable: Case[] = [];
  for (const each of cases) {
    const reason = unsupported(each.needs);
    if (reason === undefined) runnable.push(each);
    else report({ name: each.name, outcome: 'skipped', seconds: 0, reason });
  }
  return runnable;
}

/** Installs everything before the first case starts, because a compiler would distort the latencies that cases check. */
async function installPrerequisites(cases: Case[]) {
  for (const need of new Set(cases.flatMap(({ needs }) => needs))) {
    const started = process.uptime();
    const problem = await unmet([need]);
    const seconds = Math.round(process.uptime() - started);
    // Less than that means that an earlier run has installed it.
    if (problem !== undefined || seconds < 2) continue;
    console.log(`installed ${need} (${seconds} s)`);
    durations.prerequisites[need] = seconds;
  }
}

async function runLane(cases: Case[]) {
  for (const each of cases) {
    const { name } = each;
    const missing = await unmet(each.needs);
    if (missing !== undefined) {
      report({ name, outcome: options['all-needs'] ? 'failed' : 'skipped', seconds: 0, reason: missing });
    } else {
      const { seconds, notes, error } = await runCase(each, options);
      if (error === undefined) report({ name, outcome: 'passed', seconds, notes });
      else report({ name, outcome: 'failed', seconds, notes, reason: `with --seed ${options.seed}: ${error}` });
    }
  }
}

function recordDurations(all: Case[]) {
  for (const { name, outcome, seconds } of results)
    if (outcome === 'passed') durations.cases[name] = Math.ceil(seconds);
  const recorded = all.filter(({ name }) => name in durations.cases).map(({ name }) => [name, durations.cases[name]]);
  writeDurations({ ...durations, cases: Object.fromEntries(recorded) });
}

async function main() {
  if (options.help) return console.log(USAGE);
  const all = await findCases();
  const { selected, omitted } = await select(all);
  if (options.list) return list(selected);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => (abortCases(), process.exit(130)));
  buildIfChanged();
  const runnable = skipUnsupported(selected);
  await installPrerequisites(runnable);
  const { quiet = [], busy = [], alone = [] } = Object.groupBy(runnable, ({ lane }) => lane);
  await runLane(alone);
  await Promise.all([runLane(quiet), runLane(busy)]);
  if (omitted.length > 0)
    console.log(`Not run, but also near the change: ${omitted.map(({ name }) => name).join(', ')}`);
  if (options.record) recordDurations(all);
  if (options.junit !== undefined) {
    mkdirSync(dirname(options.junit), { recursive: true });
    writeFileSync(options.junit, junitReport(results));
  }
  const { passed = [], failed = [], skipped = [] } = Object.groupBy(results, ({ outcome }) => outcome);
  // The reader of a long log looks at its end.
  for (const { name, reason = '' } of failed)
    console.log(`FAILED  ${name}: ${reason.replaceAll(/\s+/g, ' ').slice(0, 600)}`);
  console.log(`conformance: ${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`);
  process.exitCode = failed.length === 0 ? 0 : 1;
}

await main();
