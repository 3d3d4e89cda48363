// Proves that Raft's random runs and some specs can fail: plants each bug that has `randomRunsFrom` or `spec`
// (patches/README.md) and prints what caught it. Exit code 1 when a bug escaped.
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect } from 'expect';
import { bundleSimulation } from './bundle-simulation.ts';
import { createFileFinder, PATCHED_BUGS, patchPlugin, root } from './patched-sources.ts';

const RANDOM_RUN_SEEDS = 60;

interface Test {
  name: string;
  run(): unknown;
}

interface Bundle {
  randomRun(seed: number): unknown;
  SafetyViolation: ErrorConstructor;
  specs: Record<string, () => void>;
}

let plantedBug: string | undefined;
/** The tests of the spec files that were loaded. */
const tests: Test[] = [];

/** Bundles the random runs and the specs with all patches. A spec declares its tests when `specs[name]()` is called. */
async function loadBundle(): Promise<Bundle> {
  const findFile = createFileFinder();
  const pathOf = (name: string) => JSON.stringify(findFile(name));
  const specs = new Set(PATCHED_BUGS.flatMap(({ spec }) => spec ?? []));
  const contents = `
    export { randomRun } from ${pathOf('random-runs/random-run.ts')};
    export { SafetyViolation } from ${pathOf('safety-violation.ts')};
    export const specs = { ${[...specs].map((spec) => `'${spec}': () => require(${pathOf(spec)})`).join(', ')} };`;
  const bundle = join(root, 'dist', 'sim', `specs-${process.pid}.cjs`);
  const stdin = { contents, resolveDir: root };
  await bundleSimulation(bundle, { entryPoints: [], stdin, plugins: [patchPlugin()], sourcemap: false });
  try {
    return createRequire(import.meta.url)(bundle);
  } finally {
    rmSync(bundle);
  }
}

/** Returns what `run` throws while `bug` is planted; undefined if it passes. */
async function errorOf(run: Test['run'], bug: string | undefined) {
  plantedBug = bug;
  try {
    await run();
    return undefined;
  } catch (error) {
    return error;
  }
}

/** The name of the first candidate that fails with the bug and passes without it. */
async function firstToCatch(bug: string, candidates: Test[], errorClass = Error) {
  for (const { name, run } of candidates) {
    if ((await errorOf(run, bug)) instanceof errorClass && (await errorOf(run, undefined)) === undefined) return name;
  }
  return undefined;
}

function report(bug: string, oracle: string, caughtBy: string | undefined) {
  console.log(`planted bug ${bug} (${oracle}): ${caughtBy ?? 'ESCAPED'}`);
  if (caughtBy === undefined) process.exitCode = 1;
}

// Tests with `.each` are skipped: no planted bug needs them.
const withoutEach = <Declare extends object>(declare: Declare) => Object.assign(declare, { each: () => () => {} });
const it = withoutEach((name: string, run: Test['run']) => tests.push({ name, run }));
const describe = withoutEach((_name: string, declare: () => void) => declare());
Object.assign(globalThis, { expect, it, test: it, describe, isPlanted: (bug: string) => bug === plantedBug });

const { randomRun, SafetyViolation, specs } = await loadBundle();
const testsBySpec = new Map<string, Test[]>();
for (const [spec, load] of Object.entries(specs)) {
  load();
  testsBySpec.set(spec, tests.splice(0));
}
for (const { bug, randomRunsFrom, spec } of PATCHED_BUGS) {
  if (spec !== undefined) report(bug, spec, await firstToCatch(bug, testsBySpec.get(spec)!));
  if (randomRunsFrom === undefined) continue;
  const seeds = Array.from({ length: RANDOM_RUN_SEEDS }, (_, index) => randomRunsFrom + index);
  const runs = seeds.map((seed) => ({ name: `seed ${seed}`, run: () => randomRun(seed) }));
  report(bug, 'random runs', await firstToCatch(bug, runs, SafetyViolation));
}
