// `.ci/run`: the CI gate and the full run.
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { runStages, type Stage } from './run-stages.ts';
import { fullStages, gateStages, REPORTS } from './stages.ts';

const USAGE = `Usage:
  .ci/run [STAGE...]          the gate (45 to 60 minutes on two cores), or some of its stages
  .ci/run full [PART...]      every test, or some parts; each part takes about an hour or less
  .ci/run [full] --list       print the commands and conformance cases instead of running them
  .ci/run [full] --parts      print the names of the stages or parts as a JSON array

Example: .ci/run full conformance-1`;

function list(stages: Stage[]) {
  for (const { name, steps } of stages) {
    console.log(`== ${name}`);
    for (const step of steps) {
      const command = typeof step.command === 'string' ? step.command : step.command(0);
      console.log(`$ ${command}`);
      if (!command.startsWith('npm run -s conformance')) continue;
      if (spawnSync('npm', [...command.split(' ').slice(1), '--list'], { stdio: 'inherit' }).status !== 0) return 1;
    }
  }
  return 0;
}

/** Returns the exit code. */
function main(args: string[]) {
  if (args.includes('--help') || args.includes('-h')) return (console.log(USAGE), 0);
  const isFull = args[0] === 'full';
  const all = isFull ? fullStages() : gateStages();
  const names = all.map(({ name }) => name);
  const wanted = args.slice(isFull ? 1 : 0).filter((arg) => !['--list', '--parts'].includes(arg));
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    console.error(`ci: unknown argument "${unknown}". The ${isFull ? 'parts' : 'stages'} are: ${names.join(', ')}.`);
    console.error(USAGE);
    return 2;
  }
  const stages = all.filter(({ name }) => wanted.length === 0 || wanted.includes(name));
  if (args.includes('--parts')) return (console.log(JSON.stringify(names)), 0);
  if (args.includes('--list')) return list(stages);
  mkdirSync(REPORTS, { recursive: true });
  return runStages(stages) ? 0 : 1;
}

// No step may take its result from a cache.
process.env.NX_SKIP_NX_CACHE = 'true';
process.exitCode = main(process.argv.slice(2));
