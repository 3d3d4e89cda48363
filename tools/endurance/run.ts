// `npm run endurance`: a secured cluster on separate hosts, with long-lived clients and real faults
// (docs/internals/endurance.md).
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { SERVICES } from '../build/services.ts';
import { buildArchives, unpackArchives, type Release } from '../conformance/harness/archives.ts';
import { root } from '../conformance/harness/cluster.ts';
import { messageOf } from '../conformance/harness/message-of.ts';
import { temporaryDirectory } from '../conformance/harness/temporary-directory.ts';
import { VARIANTS } from './clients/workload.ts';
import { installPrerequisites } from './prerequisites.ts';
import { describeEvent, EVENT_KINDS, isKind, planSchedule, type Step } from './schedule.ts';

const USAGE = `Usage: npm run endurance -- [options]

Runs real clients against a secured cluster while faults happen, and checks their histories. Needs root.

  --minutes N      planned length of the schedule (default: 10); on two cores, a run takes up to twice as long
  --stop-after N   after N real minutes, skip to the last quiet period and the audit
  --seed S         selects the schedule (default: random)
  --system NAME    milena (default), or kafka for Apache Kafka 4.4
  --variant NAME   default, or high-throughput for one broker on each machine and 5 MB/s
  --only KIND      only events of this kind; may be repeated
  --archives DIR   test these release archives instead of building the checkout
  --out DIR        for the report, the history and the logs (default: dist/endurance/SYSTEM[-VARIANT]-SEED)
  --list           print the schedule instead of running it; a run skips the events that its cluster lacks the feature for

Kinds of event: ${EVENT_KINDS.join(', ')}

Exit code: 0 if all checks pass, 1 if one fails, 2 if the test cannot run.
Example: npm run endurance -- --minutes 10 --seed 1`;

function exitWithUsageError(message: string): never {
  console.error(`endurance: ${message}`);
  process.exit(2);
}

function integer(name: string, text: string, min: number, max: number) {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new Error(`--${name} must be an integer from ${min} to ${max}, but is ${text}`);
}

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        help: { type: 'boolean', short: 'h' },
        list: { type: 'boolean' },
        minutes: { type: 'string', default: '10' },
        'stop-after': { type: 'string' },
        seed: { type: 'string', default: `${Math.floor(Math.random() * 1e6)}` },
        system: { type: 'string', default: 'milena' },
        variant: { type: 'string', default: 'default' },
        only: { type: 'string', multiple: true },
        archives: { type: 'string' },
        out: { type: 'string' },
      },
    });
    if (!['milena', 'kafka'].includes(values.system))
      throw new Error(`--system must be milena or kafka, but is ${values.system}`);
    if (!Object.hasOwn(VARIANTS, values.variant))
      throw new Error(`--variant must be ${Object.keys(VARIANTS).join(' or ')}, but is ${values.variant}`);
    const unknown = values.only?.find((kind) => !isKind(kind));
    if (unknown !== undefined) throw new Error(`--only must be a kind of event, but is ${unknown}`);
    // The history is in memory, and the volumes fill up with the topics that have no retention.
    const minutes = integer('minutes', values.minutes, 1, 120);
    const stopAfter = values['stop-after'];
    const stopAfterMinutes = stopAfter === undefined ? undefined : integer('stop-after', stopAfter, 1, 240);
    return {
      ...values,
      only: values.only?.filter(isKind),
      minutes,
      stopAfterMinutes,
      seed: integer('seed', values.seed, 0, 2 ** 32 - 1),
    };
  } catch (error) {
    exitWithUsageError(`${messageOf(error)}\nRun \`npm run endurance -- --help\` for the options.`);
  }
}

/** Unpacks the archives into `directory`, and builds them first unless `archives` names a directory that has them. */
async function prepareRelease(archives: string | undefined, directory: string) {
  const from = archives ?? join(directory, 'archives');
  if (archives === undefined) await buildArchives(from);
  const release = await unpackArchives(from, join(directory, 'release'));
  const missing = ['cli', ...SERVICES].filter((name) => !release[name]);
  if (missing.length > 0) throw new Error(`${from} has no release archive of: ${missing.join(', ')}`);
  return release;
}

/** The argument of isolated-run.ts. */
export interface IsolatedOptions {
  system: string;
  variant: string;
  steps: Step[];
  stopAfterMinutes?: number | undefined;
  release: Release;
  directory: string;
  out: string;
  /** Repeats the schedule. */
  command: string;
}

/** Runs the schedule in namespaces of its own, and returns the exit code. */
async function runIsolated(
  { minutes, stopAfterMinutes, seed, system, variant, only, archives, out: wantedOut }: ReturnType<typeof readOptions>,
  steps: Step[],
  directory: string,
) {
  const name = variant === 'default' ? `${system}-${seed}` : `${system}-${variant}-${seed}`;
  const out = resolve(wantedOut ?? join(root, 'dist', 'endurance', name));
  mkdirSync(out, { recursive: true });
  const command = [
    `npm run endurance -- --minutes ${minutes} --seed ${seed}`,
    ...(stopAfterMinutes === undefined ? [] : [`--stop-after ${stopAfterMinutes}`]),
    ...(system === 'milena' ? [] : [`--system ${system}`]),
    ...(variant === 'default' ? [] : [`--variant ${variant}`]),
    ...(only ?? []).map((kind) => `--only ${kind}`),
    ...(archives === undefined ? [] : [`--archives ${archives}`]),
  ].join(' ');
  console.log(command);
  const release = await prepareRelease(archives, directory);
  const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child=SIGTERM', '--mount-proc'];
  const script = [
    process.execPath,
    '--max-old-space-size=6144',
    '--disable-warning=TimeoutNegativeWarning',
    join(import.meta.dirname, 'isolated-run.ts'),
  ];
  const argument = JSON.stringify({
    system,
    variant,
    steps,
    stopAfterMinutes,
    release,
    directory,
    out,
    command,
  } satisfies IsolatedOptions);
  const env = { ...process.env, TMPDIR: directory };
  const child = spawn('unshare', [...namespaces, ...script, argument], { stdio: 'inherit', env });
  // Ctrl-C reaches the run itself, which writes its report. unshare ignores SIGTERM, and passes on its own death.
  process.on('SIGINT', () => {});
  process.on('SIGTERM', () => child.kill('SIGKILL'));
  const [code]: (number | null)[] = await once(child, 'exit');
  return code ?? 1;
}

const options = readOptions();
const steps = planSchedule(options);
if (options.help) console.log(USAGE);
else if (options.list)
  for (const step of steps)
    console.log('events' in step ? step.events.map(describeEvent).join('; ') : `quiet for ${step.quietSeconds} s`);
else {
  const problem = await installPrerequisites().catch((error: Error) => error.message);
  if (problem !== undefined) exitWithUsageError(`the test cannot run here: ${problem}`);
  const directory = temporaryDirectory('milena-endurance');
  process.exitCode = await runIsolated(options, steps, directory).catch((error: Error) =>
    exitWithUsageError(error.message),
  );
}
