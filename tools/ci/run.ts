// `.ci/run`: the CI gate and the full run.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { runStages, type Stage } from './run-stages.ts';
import { fullStages, GATE_STAGES, REPORTS } from './stages.ts';

const USAGE = `Usage:
  .ci/run [STAGE...]          the gate, or some of its stages
  .ci/run full [PART...]      the tests that the gate leaves out, or some parts of them, with fresh seeds
  .ci/run full PART --seed N  repeat a part with the seed that it has printed
  .ci/run [full] --list       print the commands and conformance cases instead of running them
  .ci/run [full] --parts      print the names of the stages or parts as a JSON array

Example: .ci/run full conformance-1`;

function list(stages: Stage[]) {
  for (const { name, steps } of stages) {
    console.log(`== ${name}`);
    for (const { command } of steps) {
      console.log(`$ ${command}`);
      if (!command.startsWith('npm run -s conformance')) continue;
      if (spawnSync('npm', [...command.split(' ').slice(1), '--list'], { stdio: 'inherit' }).status !== 0) return 1;
    }
  }
  return 0;
}

function exitWithUsageError(message: unknown): never {
  console.error(`ci: ${message}\n${USAGE}`);
  process.exit(2);
}

function readArguments() {
  const flag = { type: 'boolean' } as const;
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { help: { ...flag, short: 'h' }, list: flag, parts: flag, seed: { type: 'string' } },
    });
    const isFull = positionals[0] === 'full';
    if (!isFull && values.seed !== undefined) throw new Error('--seed is an option of the full run');
    if (!/^\d{1,9}$/.test(values.seed ?? '0')) throw new Error(`--seed must have 1 to 9 digits, but is ${values.seed}`);
    const seed = Number(values.seed ?? randomInt(10 ** 9));
    return { ...values, seed, isFull, wanted: positionals.slice(isFull ? 1 : 0) };
  } catch (error) {
    exitWithUsageError(error instanceof Error ? error.message : error);
  }
}

/** Returns the exit code. */
function main() {
  const { isFull, wanted, seed, ...flags } = readArguments();
  if (flags.help) return (console.log(USAGE), 0);
  const all = isFull ? fullStages(seed) : GATE_STAGES;
  const names = all.map(({ name }) => name);
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined)
    exitWithUsageError(`unknown argument "${unknown}". The ${isFull ? 'parts' : 'stages'} are: ${names.join(', ')}.`);
  if (flags.parts) return (console.log(JSON.stringify(names)), 0);
  const stages = all.filter(({ name }) => wanted.length === 0 || wanted.includes(name));
  if (flags.list) return list(stages);
  mkdirSync(REPORTS, { recursive: true });
  return runStages(stages) ? 0 : 1;
}

// No step may take its result from a cache.
process.env.NX_SKIP_NX_CACHE = 'true';
process.exitCode = main();
