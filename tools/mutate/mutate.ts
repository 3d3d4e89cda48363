// `npm run mutate`: changes each operator, condition and bound of the rules (rules.ts) in turn; the specs that reach it,
// and then some seeds of the simulation, must notice. Fails below a score of 90 %, for a survivor that survivors.txt gives no
// reason for, and for a line there that matches no survivor.
//   --simulation   measures the simulation: it is the only oracle, for the rules of transactions and groups. Lists the survivors
//                  and the mutants that no seed reaches, and does not fail for them
//   --only TEXT    mutants whose path or name contains it; may be repeated
//   --sample N     N of the mutants, chosen by the hash of their names: the same ones in every run
//   --seeds N      seeds to run against a mutant that survives the specs (3); with 0, no seed runs at all
//   --workers N    processes to use (2)
import { fork, type ChildProcess } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { bundleTests, mutateSuite, type MutatedSuite } from './bundle-tests.ts';
import type { Mutant } from './mutants.ts';
import { SIMULATED_SUITE, SUITES, type Suite } from './rules.ts';
import type { SurveyedTest, Task, TaskResult, TestKind } from './tasks.ts';

interface TestedMutant extends Mutant {
  fate: TestKind | 'hung' | 'survived';
  isReached: boolean;
}

const SCORE_MIN = 0.9;
/** A mutant counts as hung when its tests exceed `msMin` plus `factor` times their normal duration. */
const TIMEOUT = { factor: 5, msMin: 10_000 };

const { values: flags } = parseArgs({
  options: {
    simulation: { type: 'boolean', default: false },
    only: { type: 'string', multiple: true },
    sample: { type: 'string' },
    seeds: { type: 'string', default: '3' },
    workers: { type: 'string', default: '2' },
  },
});
const isPartial = flags.only !== undefined || flags.sample !== undefined;
const bundle = resolve('dist', 'mutate', `${process.pid}.cjs`);

/** A worker process that runs tests. It is replaced when a mutant crashes or hangs it. */
class Worker {
  #child: ChildProcess | undefined;
  readonly #args: string[];

  constructor(seeds: Suite['seeds']) {
    this.#args = [bundle, JSON.stringify(seeds)];
  }

  /** Runs a task and returns its result, or undefined on timeout. */
  async run(task: Task, withinMs: number) {
    const child = (this.#child ??= fork(join(import.meta.dirname, 'worker.ts'), this.#args));
    const timer = setTimeout(() => child.kill('SIGKILL'), withinMs);
    const result = await new Promise<TaskResult | undefined>((settle) =>
      child
        .once('message', settle)
        .once('exit', () => settle(undefined))
        .send(task),
    );
    clearTimeout(timer);
    child.removeAllListeners('exit');
    if (result === undefined) this.#child = undefined;
    if (result?.problem !== undefined) throw new Error(result.problem);
    return result;
  }

  end() {
    this.#child?.kill();
  }
}

/** The tests that reach a mutant: specs, fastest first, then the seeds with the highest coverage. */
function panelOf({ id }: Mutant, tests: SurveyedTest[]) {
  const { spec = [], simulation = [] } = Object.groupBy(
    tests.filter(({ reached }) => reached.includes(id)),
    ({ kind }) => kind,
  );
  spec.sort((left, right) => left.ms - right.ms);
  simulation.sort((left, right) => right.reached.length - left.reached.length);
  return [...spec, ...simulation.slice(0, Number(flags.seeds))].map(({ index, steps, ms }) => ({ index, steps, ms }));
}

/** The mutants, each with its `fate`. */
async function testAll(mutants: Mutant[], workers: Worker[]) {
  const { tests } = (await workers[0]?.run({}, 600_000)) ?? {};
  if (tests === undefined) throw new Error('the tests did not end without a mutant');
  const queue = mutants.values();
  const tested: TestedMutant[] = [];
  const work = async (worker: Worker) => {
    for (const mutant of queue) {
      const panel = panelOf(mutant, tests);
      const withinMs = TIMEOUT.msMin + TIMEOUT.factor * panel.reduce((sum, { ms }) => sum + ms, 0);
      const result = await worker.run({ mutant: mutant.id, panel }, withinMs);
      const fate = result === undefined ? 'hung' : (result.killedBy ?? 'survived');
      tested.push({ ...mutant, fate, isReached: panel.length > 0 });
    }
  };
  await Promise.all(workers.map(work));
  return tested.sort((left, right) => left.id - right.id);
}

/** Tests those of the `selected` mutants that belong to a suite. */
async function testSuite(suite: MutatedSuite, selected: Mutant[]) {
  const mutants = suite.mutants.filter((mutant) => selected.includes(mutant));
  if (mutants.length === 0) return [];
  const seeds = Number(flags.seeds) === 0 ? [] : suite.seeds;
  const workers = Array.from({ length: Number(flags.workers) }, () => new Worker(seeds));
  try {
    await bundleTests(bundle, suite);
    return await testAll(mutants, workers);
  } finally {
    for (const worker of workers) worker.end();
    rmSync(bundle, { force: true });
  }
}

/** Prints the outcome and returns whether the run passed. */
function report(tested: TestedMutant[]) {
  const { spec = [], simulation = [], hung = [], survived = [] } = Object.groupBy(tested, ({ fate }) => fate);
  const lines = readFileSync(join(import.meta.dirname, 'survivors.txt'), 'utf8').split('\n');
  const listed = lines.filter((line) => line !== '' && !line.startsWith('#'));
  const isAmong = (mutants: Mutant[], name: string) => mutants.some((mutant) => mutant.name === name);
  const unexplained = survived.filter(({ name }) => !listed.includes(name));
  const stale = listed.filter((name) => !isAmong(survived, name) && (!isPartial || isAmong(tested, name)));
  for (const { path, line, name } of unexplained) console.log(`SURVIVED ${path}:${line}\n${name}`);
  for (const name of stale) console.log(`LISTED, but no survivor: ${name}`);
  const score = 1 - survived.length / tested.length;
  console.log(
    `${tested.length} mutants: ${spec.length} killed by specs, ${simulation.length} by the simulation, ${hung.length} hung, ` +
      `${survived.length} survived; score ${(100 * score).toFixed(1)} %`,
  );
  return (score >= SCORE_MIN || isPartial) && unexplained.length + stale.length === 0;
}

/** Prints the outcome of `--simulation`. Many survivors change only an error code or a limit, so no score is required. */
function reportSimulation(tested: TestedMutant[]) {
  const survived = tested.filter(({ fate }) => fate === 'survived');
  for (const { path, line, name, isReached } of survived) {
    console.log(`${isReached ? 'SURVIVED' : 'NOT REACHED'} ${path}:${line}\n${name}`);
  }
  const killed = tested.length - survived.length;
  const unreached = survived.filter(({ isReached }) => !isReached).length;
  console.log(
    `${tested.length} mutants: ${killed} killed by the simulation, ${survived.length - unreached} survived, ` +
      `${unreached} not reached; score ${((100 * killed) / tested.length).toFixed(1)} %`,
  );
}

/** The mutants that `--only` and `--sample` select. */
function select(mutants: Mutant[]) {
  const { only = [''], sample } = flags;
  const matching = mutants.filter(({ path, name }) => only.some((text) => path.includes(text) || name.includes(text)));
  if (matching.length === 0) throw new Error(`no mutant has "${only.join('" or "')}" in its path or name`);
  if (sample === undefined) return matching;
  if (!/^[1-9]\d*$/.test(sample)) throw new Error(`--sample must be a positive integer, is "${sample}"`);
  matching.sort((left, right) => (hash('sha1', left.name) < hash('sha1', right.name) ? -1 : 1));
  return matching.slice(0, Number(sample));
}

const suites = (flags.simulation ? [SIMULATED_SUITE] : SUITES).map(mutateSuite);
const selected = select(suites.flatMap(({ mutants }) => mutants));
const outcomes: TestedMutant[] = [];
for (const suite of suites) outcomes.push(...(await testSuite(suite, selected)));
if (flags.simulation) reportSimulation(outcomes);
else process.exitCode = report(outcomes) ? 0 : 1;
