// What the CI gate and the full run consist of (docs/internals/testing.md).
import { readDurations } from '../conformance/runner/durations.ts';
import { commitNumber, lastRelease } from './commit.ts';
import { commandOf, type Stage, type Step } from './run-stages.ts';

/** Where the steps write their reports. */
export const REPORTS = 'dist/ci';

/** The gate may take 45 minutes. The rotation ends by this time, give or take the 10 % that it may overrun. */
const GATE_SECONDS = 43.5 * 60;
/** The rotation gets its minimum even if the gate is late, so that a slow machine still runs the changed cases. */
const ROTATION_SECONDS = { min: 5 * 60, max: 11 * 60 };
/** Recorded time of the cases in one part of the full run; the rest of the hour is for installation and slow machines. */
const SHARD_SECONDS = 30 * 60;
/** A seed of the cluster profile takes about two CPU seconds on a slow machine, so a part takes 40 minutes there. */
const CLUSTER_SEEDS_PER_PART = 2_500;
const CLUSTER_PARTS = 4;
/** How many seeds of the other profiles the full run has, by part. */
const SEED_COUNTS = {
  'simulation-metadata': { quorum: 2_000, controller: 1_000, zookeeper: 1_000 },
  'simulation-operations': {
    balancing: 500,
    machines: 200,
    migration: 500,
    'bit-rot': 300,
    fencing: 300,
    combined: 100,
    'kafka-client': 300,
    'schema-registry': 300,
    'zookeeper-mode': 1_000,
  },
  'simulation-tiered-storage': { 'tiered-storage': 1_000, 'tiering-operator': 1_000 },
  'simulation-backup': { backup: 1_000 },
  'simulation-mirror': { mirror: 1_000 },
};
const ALL_PROFILES = [...Object.values(SEED_COUNTS).flatMap((counts) => Object.keys(counts)), 'cluster'];

const sim = (options: string) => ({ command: `npm run -s sim -- ${options}` });
const slowSpecs = {
  command: `npm run -s test:slow -- --json --outputFile=${REPORTS}/jest-slow.json`,
  report: `${REPORTS}/jest-slow.json`,
};
const systemPackages = { command: 'bash tools/ci/install-system-packages.sh', isSetup: true };
const fullRunPackages = { ...systemPackages, command: `${systemPackages.command} --full` };

function conformance(name: string | number, options: (elapsedSeconds: number) => string): Step {
  const report = `${REPORTS}/conformance-${name}.xml`;
  return {
    command: (elapsed) => `npm run -s conformance -- ${options(elapsed)} --all-needs --junit ${report}`,
    report,
  };
}

/** One of `count` parts of all cases. */
function conformanceShard(index: number, count: number, seed: number): Step {
  const selecting = (selection: string) => conformance(index, () => `${selection} --seed ${seed}`);
  const repeat = (cases: string[]) => commandOf(selecting(cases.map((name) => `--only ${name}`).join(' ')));
  return { ...selecting(`--shard ${index}/${count}`), repeat };
}

const endurance = (name: string, options: string): Stage => ({
  name,
  steps: [systemPackages, { command: `npm run -s endurance -- ${options}` }],
});

const quick: Stage = {
  name: 'quick',
  failFast: true,
  steps: [
    { command: 'npm run -s check' },
    { command: 'npm run -s docs -- --build' },
    { command: 'npm run -s audit -- --if-served' },
    { command: 'npm test', report: `${REPORTS}/jest.json` },
  ],
};

export function gateStages(): Stage[] {
  const from = `--from ${commitNumber()}`;
  const rotationSeconds = (elapsed: number) =>
    Math.floor(Math.max(ROTATION_SECONDS.min, Math.min(ROTATION_SECONDS.max, GATE_SECONDS - elapsed)));
  return [
    quick,
    {
      name: 'simulation',
      steps: [
        slowSpecs,
        sim('--regressions'),
        sim('--planted'),
        sim(`--crash-points 24 ${from}`),
        sim(`--determinism --seeds 1 ${from}`),
        // The counts decide which seeds run, so a commit gets the same ones everywhere. --minutes is for slow machines.
        sim(`--profile quorum --seeds 60 ${from} --minutes 1`),
        sim(`--profile controller --seeds 30 ${from} --minutes 1`),
        sim(`--profile zookeeper --seeds 25 ${from} --minutes 1`),
        sim(`--profile zookeeper-mode --seeds 25 ${from} --minutes 1`),
        sim(`--profile bit-rot --seeds 8 ${from} --minutes 1`),
        sim(`--profile fencing --seeds 10 ${from} --minutes 1`),
        sim(`--profile combined --seeds 6 ${from} --minutes 1`),
        sim(`--profile kafka-client --seeds 10 ${from} --minutes 1`),
        sim(`--profile schema-registry --seeds 10 ${from} --minutes 1`),
        sim(`--profile tiered-storage --seeds 12 ${from} --minutes 1`),
        sim(`--profile tiering-operator --seeds 15 ${from} --minutes 1`),
        sim(`--profile backup --seeds 15 ${from} --minutes 1`),
        sim(`--profile mirror --seeds 10 ${from} --minutes 1`),
        sim(`--profile balancing --seeds 10 ${from} --minutes 1`),
        sim(`--profile machines --seeds 4 ${from} --minutes 1`),
        sim(`--profile migration --seeds 6 ${from} --minutes 1`),
        sim(`--profile cluster --seeds 100 ${from} --minutes 2`),
      ],
    },
    { name: 'core-conformance', steps: [systemPackages, conformance('core', () => '--tier core')] },
    endurance('endurance', `--minutes 2 --seed ${commitNumber()}`),
    {
      name: 'other-conformance',
      steps: [conformance('rotation', (elapsed) => `--tier rotation --seconds ${rotationSeconds(elapsed)}`)],
    },
  ];
}

/**
 * The parts of the full run, with `first` as their first seed. Each one runs alone on a clean clone. `endurance` takes two
 * hours, `simulation-determinism` 80 minutes, and the others about an hour or less on two cores.
 */
export function fullStages(first: number): Stage[] {
  const profiles = (seedCounts: Record<string, number>) =>
    Object.entries(seedCounts).map(([profile, seeds]) => sim(`--profile ${profile} --seeds ${seeds} --from ${first}`));
  const { cases } = readDurations();
  const shards = Math.ceil(Object.values(cases).reduce((sum, seconds) => sum + seconds, 1) / SHARD_SECONDS);
  return [
    quick,
    {
      name: 'simulation-faults',
      steps: [slowSpecs, sim('--regressions'), sim('--planted'), sim('--crash-points 1')],
    },
    {
      // A step for each profile lets an interrupted run continue. The first step mixes them, to find state that they share.
      name: 'simulation-determinism',
      steps: ['--seeds 3', ...ALL_PROFILES.map((profile) => `--profile ${profile}`)].map((selection) =>
        sim(`--determinism ${selection} --from ${first}`),
      ),
    },
    ...Object.entries(SEED_COUNTS).map(([name, seedCounts]) => ({ name, steps: profiles(seedCounts) })),
    ...Array.from({ length: CLUSTER_PARTS }, (_, part) => ({
      name: `simulation-cluster-${part + 1}`,
      steps: [
        sim(`--profile cluster --seeds ${CLUSTER_SEEDS_PER_PART} --from ${first + part * CLUSTER_SEEDS_PER_PART}`),
      ],
    })),
    // A schedule takes up to twice as long as planned, so --stop-after sets the length.
    endurance('endurance', `--minutes 120 --stop-after 120 --seed ${first}`),
    endurance('endurance-high-throughput', `--minutes 30 --variant high-throughput --seed ${first}`),
    {
      name: 'cpu-cost',
      steps: [systemPackages, { command: `npm run -s bench -- cpu --against ${lastRelease()} --check` }],
    },
    { name: 'mutation', steps: [{ command: 'npm run -s mutate' }] },
    ...Array.from({ length: shards }, (_, index) => ({
      name: `conformance-${index + 1}`,
      steps: [fullRunPackages, conformanceShard(index + 1, shards, first)],
    })),
  ];
}
