// `.ci/run`: the CI gate and the full run.
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { commitId, commitNumber } from './commit.ts';
import { openFullRun, RESULTS_FILE } from './full-run.ts';
import { productHash } from './product-hash.ts';
import { commandOf, runStages, type Stage } from './run-stages.ts';
import { fullStages, gateStages, REPORTS } from './stages.ts';

const USAGE = `Usage:
  .ci/run [STAGE...]          the gate (45 to 60 minutes on two cores), or some of its stages
  .ci/run full [PART...]      every test, or some parts; records the results in ${RESULTS_FILE}
  .ci/run full --status       print which parts have passed for the product in the checkout; fails unless all have
      --product HASH          the same for an earlier product, such as the one before a fix
  .ci/run full --remaining    run only what has not passed for that product
  .ci/run full --seed N       use the seeds of an earlier run, which --status has printed
  .ci/run [full] --list       print the commands and conformance cases instead of running them
  .ci/run [full] --parts      print the names of the stages or parts as a JSON array

Example: .ci/run full conformance-1`;

function list(stages: Stage[]) {
  for (const { name, steps } of stages) {
    console.log(`== ${name}`);
    for (const step of steps) {
      const command = commandOf(step);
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
      options: {
        help: { ...flag, short: 'h' },
        list: flag,
        parts: flag,
        status: flag,
        remaining: flag,
        seed: { type: 'string' },
        product: { type: 'string' },
      },
    });
    const isFull = positionals[0] === 'full';
    const ofFullRun = ['status', 'remaining', 'seed'].find((name) => name in values);
    if (!isFull && ofFullRun !== undefined) throw new Error(`--${ofFullRun} is an option of the full run`);
    // A run would otherwise record its results for a product that it has not tested.
    if ('product' in values && !values.status) throw new Error('--product is an option of --status');
    if (!/^\d{1,9}$/.test(values.seed ?? '0')) throw new Error(`--seed must have 1 to 9 digits, but is ${values.seed}`);
    const seed = values.seed === undefined ? undefined : Number(values.seed);
    return { ...values, seed, isFull, wanted: positionals.slice(isFull ? 1 : 0) };
  } catch (error) {
    exitWithUsageError(error instanceof Error ? error.message : error);
  }
}

/** Returns the exit code. */
function main() {
  const { isFull, wanted, seed, product, ...flags } = readArguments();
  if (flags.help) return (console.log(USAGE), 0);
  const hash = product === undefined ? productHash : () => product;
  const fullRun = isFull
    ? openFullRun({ file: RESULTS_FILE, productHash: hash, commit: commitId(), seed, defaultSeed: commitNumber() })
    : undefined;
  const all = fullRun === undefined ? gateStages() : fullStages(fullRun.seed);
  const names = all.map(({ name }) => name);
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined)
    exitWithUsageError(`unknown argument "${unknown}". The ${isFull ? 'parts' : 'stages'} are: ${names.join(', ')}.`);
  if (flags.parts) return (console.log(JSON.stringify(names)), 0);
  const selected = all.filter(({ name }) => wanted.length === 0 || wanted.includes(name));
  if (flags.status && fullRun !== undefined) {
    const { lines, isPassed } = fullRun.status(selected);
    console.log(lines.join('\n'));
    return isPassed ? 0 : 1;
  }
  const stages = (flags.remaining ? fullRun?.remaining(selected) : fullRun?.all(selected)) ?? selected;
  if (flags.list) return list(stages);
  mkdirSync(REPORTS, { recursive: true });
  return runStages(stages) ? 0 : 1;
}

// No step may take its result from a cache.
process.env.NX_SKIP_NX_CACHE = 'true';
process.exitCode = main();
