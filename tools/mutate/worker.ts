// Worker of tools/mutate: runs specs and seeds against the mutants that it receives. Specs run without Jest's sandbox,
// whose startup would take longer than all tests of a mutant.
import { createRequire } from 'node:module';
import { performance } from 'node:perf_hooks';
import { expect } from 'expect';
import type { Simulation } from '../sim/tasks.ts';
import type { Suite } from './rules.ts';
import type { SurveyedTest, Task, TaskResult, TestKind } from './tasks.ts';

/**
 * A test that passes this many times more mutant switches than it does normally is considered to be in an endless loop.
 */
const STEPS_FACTOR = 100;
const STEPS_MIN = 100_000;

const tests: { kind: TestKind; name: string; run(): unknown }[] = [];
const trial: { mutant: number; steps: number; stepsMax: number; reached: Set<number> | undefined; error: unknown } = {
  mutant: -1,
  steps: 0,
  stepsMax: Infinity,
  reached: undefined,
  error: undefined,
};

function withEach(declare: (name: string, body: () => unknown) => unknown) {
  const each = (rows: unknown[]) => (name: string, body: (...args: unknown[]) => unknown) => {
    for (const row of rows) declare(name, () => (Array.isArray(row) ? body(...row) : body(row)));
  };
  return Object.assign(declare, { each });
}

function isMutant(id: number) {
  trial.reached?.add(id);
  if ((trial.steps += 1) > trial.stepsMax) throw (trial.error = new Error('it does not end'));
  return id === trial.mutant;
}

const it = withEach((name, run) => tests.push({ kind: 'spec', name, run }));
Object.assign(globalThis, { expect, it, test: it, describe: withEach((_, declare) => declare()), isMutant });
const { runSeed }: Simulation = createRequire(import.meta.url)(process.argv[2]!);
const seeds: Suite['seeds'] = JSON.parse(process.argv[3]!);
for (const [profile, count] of seeds) {
  for (let seed = 1; seed <= count; seed += 1) {
    const run = async () => expect((await runSeed(profile, seed)).violation).toBeUndefined();
    tests.push({ kind: 'simulation', name: `${profile} seed ${seed}`, run });
  }
}

async function passes(
  index: number,
  { mutant = -1, stepsMax = Infinity, reached }: { mutant?: number; stepsMax?: number; reached?: Set<number> } = {},
) {
  Object.assign(trial, { mutant, steps: 0, stepsMax, reached, error: undefined });
  try {
    await tests[index]!.run();
  } catch (error) {
    trial.error = error;
  }
  // Unhandled rejections are reported in the next turn of the event loop.
  await new Promise(setImmediate);
  return trial.error === undefined;
}

/** Runs every test without a mutant, to record its coverage and cost. */
async function survey(): Promise<TaskResult> {
  const found: SurveyedTest[] = [];
  for (const [index, { kind, name }] of tests.entries()) {
    const reached = new Set<number>();
    const began = performance.now();
    if (!(await passes(index, { reached }))) return { problem: `${name} fails without a mutant: ${trial.error}` };
    found.push({ index, kind, ms: performance.now() - began, steps: trial.steps, reached: [...reached] });
  }
  return { tests: found };
}

/** When each spec last killed a mutant. Such a spec runs first, because it often kills the next mutant too. */
const lastKills = new Map<number, number>();

async function testMutant({ mutant = -1, panel = [] }: Task): Promise<TaskResult> {
  panel.sort((left, right) => (lastKills.get(right.index) ?? 0) - (lastKills.get(left.index) ?? 0));
  for (const { index, steps } of panel) {
    if (await passes(index, { mutant, stepsMax: STEPS_MIN + STEPS_FACTOR * steps })) continue;
    const { kind, name } = tests[index]!;
    if (kind === 'simulation') return { killedBy: kind };
    lastKills.set(index, performance.now());
    // A spec that fails because of state left by its earlier run has not killed the mutant.
    return (await passes(index)) ? { killedBy: kind } : { problem: `${name} cannot be repeated: ${trial.error}` };
  }
  return {};
}

async function runTask(task: Task) {
  // A message arrives in the nextTick queue. There, virtual time would not wait for the microtasks of the first test.
  await Promise.resolve();
  process.send?.(await (task.panel === undefined ? survey() : testMutant(task)));
}

process.on('unhandledRejection', (error) => (trial.error = error));
process.on('message', (task: Task) => void runTask(task));
