// Worker of tools/sim: runs the seeds that it receives, one at a time, and returns their reports.
import { createRequire } from 'node:module';
import type { LogLine, RunOptions } from '@milena/simulation';
import { PATCHED_BUGS } from './patched-sources.ts';
import type { CrashTask, Logging, SeedTask, Simulation, Task } from './tasks.ts';

/** The name of the patch that is switched on in the current run, if any. */
let activePatch: string | undefined;
Object.assign(globalThis, { isPlanted: (bug: string) => bug === activePatch });

const { runSeed, CRASH_SCENARIOS, countEffects, playCrash }: Simulation = createRequire(import.meta.url)(
  process.argv[2]!,
);
const LEVELS = ['debug', 'info', 'warn', 'error'];
const LINES_MAX = 200;
/** Most buffers of a run are small, and slicing them from a pool costs a third of a separate allocation. */
Buffer.poolSize = 128 * 1024;

function text({ atMs, level, message, facts }: LogLine) {
  const { host, ...rest } = facts;
  const shown = JSON.stringify(rest, (_, value) => (value instanceof Error ? value.stack : value));
  return `${atMs.toFixed(1).padStart(9)} ${level.padEnd(5)} ${host ?? ''} ${message} ${shown === '{}' ? '' : shown}`;
}

async function play(task: Task) {
  activePatch = PATCHED_BUGS.find(({ bug }) => 'seed' in task && bug === task.plantedBug)?.bug;
  const { options, lines } = recorder(task);
  const report = await ('seed' in task ? playSeed(task, options) : playScenario(task, options));
  process.send?.({ ...report, ...(report.violation && lines.length > 0 && { log: lines }) });
}

process.on('message', (task: Task) => void play(task));

/** Receives the nodes' log lines at or above a level, and prints them or retains the last ones. */
function recorder({ log = '', always }: Logging) {
  const lines: string[] = [];
  const onLog = (line: LogLine) => {
    if (LEVELS.indexOf(line.level) < LEVELS.indexOf(log)) return;
    if (always) console.log(text(line));
    else lines.push(text(line));
    if (lines.length > LINES_MAX) lines.shift();
  };
  return { lines, options: log === '' ? {} : { onLog } };
}

function playScenario({ crashPoints, crash }: CrashTask, options: Pick<RunOptions, 'onLog'>) {
  const scenario = CRASH_SCENARIOS.find(({ name }) => name === crashPoints)!;
  return crash === undefined ? countEffects(scenario, options) : playCrash(scenario, crash.at, crash.mode, options);
}

async function playSeed(
  { profile, seed, plantedBug, script, writes, withChoices }: SeedTask,
  onLog: Pick<RunOptions, 'onLog'>,
) {
  const options = {
    ...(plantedBug !== undefined && activePatch === undefined && { plantedBug }),
    ...(script !== undefined && { script }),
    ...(writes !== undefined && { writes }),
    ...onLog,
  };
  const { choices, ...report } = await runSeed(profile, seed, options);
  return { ...report, ...(withChoices && { choices }) };
}
