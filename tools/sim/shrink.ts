// Makes a failing run small: `npm run sim -- --profile P --seed N --shrink`, and `--bug TEXT --shrink` for planted bugs.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { performance } from 'node:perf_hooks';
import type { FailedRun, Scenario, ScenarioRun } from '@milena/simulation';
import type { SeedTask, Simulation } from './tasks.ts';
import type { Worker } from './workers.ts';

const LOG_LINES = 30;
/** Stacks of errors are longer; `--replay` shows them. */
const LINE_LENGTH = 240;

interface Options {
  simulation: Simulation;
  startWorker(): Worker;
  task: Omit<SeedTask, 'seed'>;
  seeds: number[];
  seconds: number;
  commit: string;
  root: string;
}

/** Runs scenarios and replaces a worker that crashes. A run that crashes the worker does not count as a violation. */
function createPlayer(startWorker: Options['startWorker']) {
  let worker = startWorker();
  return {
    async play(task: SeedTask): Promise<ScenarioRun & { log?: string[] }> {
      try {
        return await worker.run({ ...task, withChoices: true });
      } catch {
        worker = startWorker();
        return { seed: task.seed, violation: undefined, choices: { settings: [], actions: [] } };
      }
    },
    end: () => worker.end(),
  };
}

/** The first of these seeds that fails; undefined when none does. */
async function firstFailure(
  player: ReturnType<typeof createPlayer>,
  task: Options['task'],
  seeds: number[],
): Promise<FailedRun | undefined> {
  for (const seed of seeds) {
    const run = await player.play({ ...task, seed });
    if (run.violation !== undefined) return { ...run, violation: run.violation };
  }
  return undefined;
}

interface ShrunkReport {
  scenario: Scenario;
  run: FailedRun;
  actions: readonly string[];
  log: string[];
  file: string;
  commit: string;
}

function printShrunk({ scenario, run, actions, log, file, commit }: ShrunkReport) {
  const { profile, seed, plantedBug, script } = scenario;
  const { invariant, message, atMs } = run.violation;
  const bug = plantedBug === undefined ? '' : `, planted bug "${plantedBug}"`;
  console.log(`SHRUNK ${profile} seed ${seed}${bug}, commit ${commit}, at ${atMs.toFixed(1)} ms of virtual time`);
  console.log(`  ${invariant}: ${message}`);
  const options = run.choices.settings.map(({ name, value }) => [name, value]);
  console.log(`  options: ${JSON.stringify(Object.fromEntries(options))}`);
  console.log(`  script, ${script.actions.length} actions:`);
  for (const line of actions) console.log(`    ${line}`);
  console.log(`  the last lines logged:`);
  for (const line of log.slice(-LOG_LINES)) console.log(`    ${line.slice(0, LINE_LENGTH)}`);
  console.log(`  replay: npm run sim -- --replay ${file}`);
}

/**
 * Shrinks the first of `seeds` that fails and prints its scenario. Returns false if none fails. `simulation` is the
 * bundle. Writes the scenario to dist/sim-shrunk under `root`, for `--replay`.
 */
export async function shrinkSeed({ simulation, startWorker, task, seeds, seconds, commit, root }: Options) {
  const { shrinkScenario, countChoices, formatActions, formatScenario } = simulation;
  const player = createPlayer(startWorker);
  try {
    const failed = await firstFailure(player, task, seeds);
    if (failed === undefined) return false;
    const started = performance.now();
    const passed = () => (performance.now() - started) / 1000;
    const { run, script, runs } = await shrinkScenario(failed, {
      play: (seed, candidate) => player.play({ ...task, seed, script: candidate }),
      isOver: () => passed() > seconds,
    });
    const took = passed();
    const scenario = { ...task, seed: run.seed, invariant: run.violation.invariant, script };
    const { log = [] } = await player.play({ ...scenario, log: 'info' });
    const directory = join(root, 'dist', 'sim-shrunk');
    mkdirSync(directory, { recursive: true });
    const name = `${task.profile}-${failed.seed}-${task.plantedBug ?? 'found'}`.replaceAll(/[^a-z0-9]+/gi, '-');
    const file = join(directory, `${name}.json`);
    writeFileSync(file, formatScenario(scenario));
    printShrunk({ scenario, run, actions: formatActions(script), log, file: relative(root, file), commit });
    console.log(
      `  seed ${failed.seed}: ${countChoices(failed.choices)} choices before, ${countChoices(run.choices)} after, ` +
        `${runs} runs in ${took.toFixed(0)} s`,
    );
    return true;
  } finally {
    player.end();
  }
}
