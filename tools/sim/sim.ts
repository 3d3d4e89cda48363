// `npm run sim`: runs seeds of the simulation in two processes.
//   --seeds N        N seeds of each profile (default 100)
//   --from N         the first of them (1)
//   --regressions    the seeds and scenarios of regressions.json, each of which once found a bug
//   --seed N         this one alone; when it fails, what its nodes logged is printed
//   --profile NAME   quorum, controller, zookeeper, cluster, bit-rot, fencing, combined, kafka-client, schema-registry,
//                    tiered-storage, tiering-operator, backup, mirror, balancing, machines, zookeeper-mode or migration alone
//   --writes MODE    queued (writer threads) or inline; by default a planted bug has its own mode, and otherwise the seed decides
//   --determinism    every seed four times (determinism.ts): the event hashes must be equal
//   --planted        plants each bug alone and runs its known seed, then up to 1000 others (--seeds) until it is caught
//   --record         with --planted: writes the seed that caught each bug to planted-seeds.json
//   --bug TEXT       the bugs whose name contains it: with --planted only those, with --seed plants each of them
//   --shrink         with --seed, or with --bug for the first seed that catches it: looks for the smallest scenario that still
//                    fails, prints it and leaves it in dist/sim-shrunk
//   --within SECONDS time for --shrink (300)
//   --replay FILE    replays a scenario file; fails on an invariant violation, or if its planted bug causes none
//   --crash-points N every N-th effect of each scenario of crash-points.ts is a crash, in three disk modes; --from shifts them
//   --crash NAME     one of those crashes alone, at effect --at N in disk mode --mode (keep, lose-unsynced, tear); when it
//                    violates an invariant, what the nodes logged is printed
//   --workers N      processes to use (2)
//   --log LEVEL      with --seed or --crash: print what nodes log from this level on (debug, info, warn, error), failing or not
// Prints each seed that fails with the commands that play it again and shrink it. Exit code 1 when anything failed.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type { Scenario, SeedReport, Violation } from '@milena/simulation';
import { bundleSimulation } from './bundle-simulation.ts';
import { checkDeterminism } from './determinism.ts';
import { PATCHED_BUGS, patchPlugin } from './patched-sources.ts';
import { Reach } from './reach.ts';
import { shrinkSeed } from './shrink.ts';
import type { CrashTask, Logging, ProfileName, ReportOf, SeedTask, Simulation, Task, WriteMode } from './tasks.ts';
import { createWorkers } from './workers.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
// Each run builds its own, because several may run at once.
const directory = join(root, 'dist', 'sim', String(process.pid));
const bundle = join(directory, 'simulation.cjs');
const library = join(root, 'libs', 'harness', 'simulation');
/** Seeds that a scenario with a planted bug may try, because its random choices change with the code. */
const LUCKS = 10;
const CRASH_MODES = ['keep', 'lose-unsynced', 'tear'] as const;
const WRITE_MODES = ['queued', 'inline'] as const;

interface Bug {
  bug: string;
  profile: ProfileName;
  writes?: WriteMode | undefined;
}

/** An entry of regressions.json. */
type Regression = SeedTask & Partial<Pick<Scenario, 'invariant'>>;

function readFlags() {
  try {
    return parseArgs({
      options: {
        seeds: { type: 'string' },
        from: { type: 'string', default: '1' },
        seed: { type: 'string' },
        profile: { type: 'string' },
        writes: { type: 'string' },
        planted: { type: 'boolean', default: false },
        record: { type: 'boolean', default: false },
        regressions: { type: 'boolean', default: false },
        determinism: { type: 'boolean', default: false },
        bug: { type: 'string' },
        'crash-points': { type: 'string' },
        crash: { type: 'string' },
        at: { type: 'string' },
        mode: { type: 'string', default: 'keep' },
        workers: { type: 'string', default: '2' },
        log: { type: 'string' },
        shrink: { type: 'boolean', default: false },
        within: { type: 'string', default: '300' },
        replay: { type: 'string' },
      },
    }).values;
  } catch (error) {
    console.error(`sim: ${error instanceof Error ? error.message : error}; the options are listed in tools/sim/sim.ts`);
    process.exit(2);
  }
}

const flags = readFlags();

function whole(name: keyof typeof flags, fallback?: number) {
  const value = Number(flags[name] ?? fallback);
  if (Number.isSafeInteger(value) && value >= 0) return value;
  console.error(`sim: --${name} must be a whole number, is ${flags[name]}`);
  process.exit(2);
}

/** The part of a task that `--writes` sets. */
function writesFlag(): Pick<SeedTask, 'writes'> {
  if (flags.writes === undefined) return {};
  const writes = WRITE_MODES.find((each) => each === flags.writes);
  if (writes !== undefined) return { writes };
  console.error(`sim: --writes must be ${WRITE_MODES.join(' or ')}, is ${flags.writes}`);
  process.exit(2);
}

/** A bug that needs no writer thread runs without one, so that a change of the writer leaves its known seed valid. */
function taskOf({ bug, profile, writes = 'inline' }: Bug) {
  return { profile, plantedBug: bug, writes, ...writesFlag() };
}

const commit = execFileSync('git', ['describe', '--always', '--dirty', '--abbrev=10'], {
  cwd: root,
  encoding: 'utf8',
}).trim();

const { startWorker, runAll, endAll } = createWorkers(bundle, whole('workers'));

function printFailure(
  { profile, seed, plantedBug, script, writes }: SeedTask,
  { invariant, message, atMs }: Violation,
) {
  const what = `${profile} ${script === undefined ? 'seed' : 'script, seed'} ${seed}`;
  console.log(`FAILED ${what}, commit ${commit}, at ${atMs.toFixed(1)} ms of virtual time`);
  console.log(`  ${invariant}: ${message}`);
  if (script !== undefined) return;
  const options = `${writes ? ` --writes ${writes}` : ''}${plantedBug ? ` --bug "${plantedBug}"` : ''}`;
  const command = `npm run sim -- --profile ${profile} --seed ${seed}${options}`;
  console.log(`  replay: ${command}`);
  console.log(`  shrink: ${command} --shrink`);
}

/** Reads the seeds and shrunk scenarios that once found a bug. Some name the planted bug that they catch. */
function readRegressions(profiles: ProfileName[]) {
  const known: (Regression & { found: string })[] = JSON.parse(readFileSync(join(library, 'regressions.json'), 'utf8'));
  return known.filter(({ profile }) => profiles.includes(profile)).map(({ found: _found, ...task }) => task);
}

function seedsToRun(profiles: ProfileName[]) {
  const from = whole('from');
  const count = whole('seeds', 100);
  return profiles.flatMap((profile) =>
    Array.from({ length: count }, (_, index) => ({ profile, seed: from + index, ...writesFlag() })),
  );
}

/** A scenario with a planted bug must still catch that bug, and must pass without it. */
async function runRegressions(profiles: ProfileName[], rareStates: Simulation['RARE_STATES']) {
  const regressions = readRegressions(profiles);
  const areCaught = await runScripted(regressions.filter(({ plantedBug }) => plantedBug !== undefined));
  const withoutBugs = regressions.map(({ plantedBug: _plantedBug, ...task }) => task);
  return (await runSeeds(withoutBugs, rareStates)) && areCaught;
}

/** Runs the scenarios that catch a planted bug. Each must still catch it with one of a few seeds. */
async function runScripted(scripted: Regression[]) {
  const caught = new Set<Regression>();
  const tasks = scripted.flatMap((regression) =>
    Array.from({ length: LUCKS }, (_, luck) => ({ ...regression, regression, seed: regression.seed + luck })),
  );
  await runAll(
    tasks,
    ({ regression }, { violation }) => {
      if (violation !== undefined) caught.add(regression);
    },
    ({ regression }) => !caught.has(regression),
  );
  for (const { profile, plantedBug, invariant } of scripted.filter((regression) => !caught.has(regression))) {
    console.log(
      `FAILED ${profile} script of "${plantedBug}", commit ${commit}: no luck of ${LUCKS} breaks ${invariant} or anything else`,
    );
  }
  if (scripted.length > 0) console.log(`${caught.size} of ${scripted.length} scripts catch their planted bug`);
  return caught.size === scripted.length;
}

async function runSeeds(tasks: SeedTask[], rareStates: Simulation['RARE_STATES']) {
  const started = performance.now();
  const reach = new Reach(rareStates);
  const totals = { seeds: 0, simulatedMs: 0, acknowledged: 0, bitFlips: 0, violations: 0 };
  const take = (task: SeedTask, report: ReportOf<SeedTask>) => {
    totals.seeds += 1;
    totals.simulatedMs += report.simulatedMs;
    totals.acknowledged += report.acknowledged;
    totals.bitFlips += report.bitFlips ?? 0;
    reach.add(report);
    if (report.violation === undefined) return;
    totals.violations += 1;
    printFailure(task, report.violation);
    for (const line of report.log ?? []) console.log(`    ${line}`);
  };
  await runAll(tasks, take);
  const seconds = (performance.now() - started) / 1000;
  const isAllReached = reach.report();
  if (totals.bitFlips > 0) console.log(`${totals.bitFlips} bits flipped in closed segments`);
  const speed = Math.round(totals.simulatedMs / 1000 / seconds);
  console.log(
    `${totals.seeds} seeds, ${totals.acknowledged} writes acknowledged, ${speed} simulated seconds per second, ` +
      `${totals.violations} violations`,
  );
  return totals.violations === 0 && isAllReached;
}

/**
 * Tries the known seed of each bug first. A change to the code changes what a seed does, so the bugs that their seeds
 * no longer catch get further seeds, in turns, which keeps every worker busy.
 */
async function runPlanted(bugs: Bug[], allBugs: Bug[]) {
  const cap = whole('seeds', 1000);
  const file = join(library, 'planted-seeds.json');
  const known: Record<string, number> = JSON.parse(readFileSync(file, 'utf8'));
  const tasksWith = (seedOf: (bug: string) => number) =>
    bugs.map((each) => ({ ...taskOf(each), seed: seedOf(each.bug) }));
  const search = Array.from({ length: cap }, (_, index) => tasksWith(() => whole('from') + index)).flat();
  const caught = new Map<string, SeedReport>();
  const take = ({ plantedBug }: { plantedBug: string }, report: SeedReport) => {
    if (report.violation !== undefined && report.seed < (caught.get(plantedBug)?.seed ?? Infinity))
      caught.set(plantedBug, report);
  };
  await runAll(
    tasksWith((bug) => known[bug] ?? 1),
    take,
  );
  const stale = bugs.length - caught.size;
  // The search can take many minutes, and one bug that has escaped makes it run all seeds.
  for (const { bug } of bugs) if (!caught.has(bug)) console.log(`searching for a seed that catches: ${bug}`);
  const takeAndPrint = (task: { plantedBug: string }, report: SeedReport) => {
    if (report.violation !== undefined && !caught.has(task.plantedBug))
      console.log(`seed ${report.seed} catches: ${task.plantedBug}`);
    take(task, report);
  };
  await runAll(search, takeAndPrint, ({ plantedBug }) => !caught.has(plantedBug));
  if (flags.record) {
    const seedOf = ({ bug }: Bug) => [bug, caught.get(bug)?.seed ?? known[bug]];
    writeFileSync(file, `${JSON.stringify(Object.fromEntries(allBugs.map(seedOf)), null, 2)}\n`);
  } else if (stale > 0) {
    console.log(`${stale} known seeds no longer catch their bug; update them with: npm run sim -- --planted --record`);
  }
  for (const { bug, profile } of bugs) {
    const { seed, violation } = caught.get(bug) ?? {};
    const outcome = violation === undefined ? `ESCAPED ${cap} seeds` : `seed ${seed}: ${violation.invariant}`;
    console.log(`planted bug ${bug} (${profile}): ${outcome}`);
  }
  const seeds = [...caught.values()].map(({ seed }) => seed).sort((left, right) => left - right);
  const escaped = bugs.length - caught.size;
  console.log(`${bugs.length} bugs planted, ${escaped} escaped, median ${seeds[seeds.length >> 1] ?? 'none'} seeds`);
  return escaped === 0;
}

function printCrash({ crashPoints: name, crash }: CrashTask, violation: Violation) {
  const { at, mode } = crash ?? {};
  console.log(`FAILED ${name}, crash (${mode}) at effect ${at}, commit ${commit}`);
  console.log(`  ${violation.invariant}: ${violation.message}`);
  console.log(`  replay: npm run sim -- --crash "${name}" --at ${at} --mode ${mode}`);
}

/** Plays one crash of one scenario; without an effect, the scenario without a crash. */
async function runCrash(scenarios: string[], log: Logging) {
  const name = scenarios.find((each) => each === flags.crash);
  const mode = CRASH_MODES.find((each) => each === flags.mode);
  if (name === undefined || mode === undefined) {
    console.error(`sim: --crash is one of: ${scenarios.join(', ')}; --mode one of: ${CRASH_MODES.join(', ')}`);
    return 2;
  }
  const task = { crashPoints: name, ...(flags.at !== undefined && { crash: { at: whole('at'), mode } }) };
  const report = await oneTask({ ...task, ...log });
  for (const line of report.log ?? []) console.log(`    ${line}`);
  if (report.violation !== undefined) printCrash(task, report.violation);
  else console.log(`${flags.crash}: ${report.effects} effects, nothing broken`);
  return report.violation === undefined ? 0 : 1;
}

async function runCrashPoints(scenarios: string[]) {
  const every = Math.max(1, whole('crash-points'));
  let runs = 0;
  let failed = 0;
  for (const name of scenarios) {
    const { effects } = await oneTask({ crashPoints: name });
    const all = Array.from({ length: effects }, (_, index) => 1 + index);
    const points = all.filter((at) => at % every === whole('from') % every);
    const tasks = points.flatMap((at) => CRASH_MODES.map((mode) => ({ crashPoints: name, crash: { at, mode } })));
    await runAll(tasks, (task, report) => {
      runs += 1;
      if (report.violation === undefined) return;
      failed += 1;
      printCrash(task, report.violation);
    });
    console.log(`${name}: ${effects} effects, ${tasks.length} crashes`);
  }
  console.log(`${scenarios.length} scenarios, ${runs} crashes, ${failed} violations`);
  return failed === 0;
}

async function oneTask<Each extends Task>(task: Each) {
  const reports: ReportOf<Each>[] = [];
  await runAll([task], (_, report) => reports.push(report));
  return reports[0]!;
}

/** What to run seeds for: each profile, or with --bug each selected bug. */
function kindsToRun(bugs: Bug[], profiles: ProfileName[]): Omit<SeedTask, 'seed'>[] {
  if (flags.bug === undefined) return profiles.map((profile) => ({ profile, ...writesFlag() }));
  return bugs.map(taskOf);
}

/** Shrinks the seed that is named, or for each planted bug that is named the first seed that catches it. */
async function runShrink(simulation: Simulation, bugs: Bug[], profiles: ProfileName[]) {
  const options = { simulation, startWorker, seconds: whole('within'), commit, root };
  const seeds =
    flags.seed === undefined
      ? Array.from({ length: whole('seeds', 1000) }, (_, at) => whole('from') + at)
      : [whole('seed')];
  let escaped = 0;
  for (const task of kindsToRun(bugs, profiles)) {
    if (await shrinkSeed({ ...options, task, seeds })) continue;
    escaped += 1;
    console.log(`${task.profile} ${task.plantedBug ?? ''}: no seed of ${seeds.length} fails`);
  }
  return escaped === 0;
}

/** Replays the scenario in a file. */
async function runReplay({ parseScenario }: Simulation) {
  const { invariant, ...task } = parseScenario(readFileSync(String(flags.replay), 'utf8'));
  const report = await oneTask({ ...task, log: flags.log ?? 'info', always: flags.log !== undefined });
  for (const line of report.log ?? []) console.log(`    ${line}`);
  if (report.violation === undefined) console.log(`${task.profile} script, seed ${task.seed}: ${invariant} holds`);
  else printFailure(task, report.violation);
  return (report.violation === undefined) === (task.plantedBug === undefined);
}

/** Whether this run may plant a bug. All other runs use the production code without patches. */
function needsPatches() {
  if (flags.replay !== undefined) return readFileSync(flags.replay, 'utf8').includes('"plantedBug"');
  return flags.planted || flags.regressions || flags.bug !== undefined;
}

async function main() {
  await bundleSimulation(bundle, { plugins: needsPatches() ? [patchPlugin()] : [] });
  const simulation: Simulation = createRequire(import.meta.url)(bundle);
  const { PROFILES, PLANTED_BUGS, CRASH_SCENARIOS, RARE_STATES } = simulation;
  const names = PROFILES.map(({ name }) => name);
  const profiles = names.filter((name) => name === (flags.profile ?? name));
  if (profiles.length === 0) {
    console.error(`sim: there is no profile ${flags.profile}; there are ${names.join(' and ')}`);
    return 2;
  }
  const allBugs = [
    ...PATCHED_BUGS.flatMap(({ bug, profile, writes }) => (profile === undefined ? [] : { bug, profile, writes })),
    ...PLANTED_BUGS,
  ];
  const bugs = allBugs.filter(({ bug, profile }) => profiles.includes(profile) && bug.includes(flags.bug ?? ''));
  if (flags.bug !== undefined && bugs.length === 0) {
    console.error(`sim: no planted bug of ${profiles.join(' and ')} has a name with "${flags.bug}"`);
    return 2;
  }
  if (flags.replay !== undefined) return (await runReplay(simulation)) ? 0 : 1;
  if (flags.shrink) return (await runShrink(simulation, bugs, profiles)) ? 0 : 1;
  if (flags.planted) return (await runPlanted(bugs, allBugs)) ? 0 : 1;
  if (flags.determinism) {
    const options = { bundle, processes: whole('workers'), scriptOf: simulation.scriptOf, commit };
    return (await checkDeterminism(seedsToRun(profiles), options)) ? 0 : 1;
  }
  const scenarios = CRASH_SCENARIOS.map(({ name }) => name);
  if (flags['crash-points'] !== undefined) return (await runCrashPoints(scenarios)) ? 0 : 1;
  const log = { log: flags.log ?? 'info', always: flags.log !== undefined };
  if (flags.crash !== undefined) return runCrash(scenarios, log);
  const one = () => kindsToRun(bugs, profiles).map((kind) => ({ ...kind, seed: whole('seed'), ...log }));
  if (flags.seed !== undefined) return (await runSeeds(one(), RARE_STATES)) ? 0 : 1;
  if (flags.regressions) return (await runRegressions(profiles, RARE_STATES)) ? 0 : 1;
  return (await runSeeds(seedsToRun(profiles), RARE_STATES)) ? 0 : 1;
}

mkdirSync(directory, { recursive: true });
try {
  process.exitCode = await main();
} finally {
  endAll();
  rmSync(directory, { recursive: true, force: true });
}
