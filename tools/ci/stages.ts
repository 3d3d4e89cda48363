// What the CI gate and the full run consist of (docs/internals/testing.md).
import { readDurations } from '../conformance/runner/durations.ts';
import { lastRelease } from './commit.ts';
import type { Stage, Step } from './run-stages.ts';

/** Where the steps write their reports. */
export const REPORTS = 'dist/ci';

/** Recorded time of the conformance cases that the gate adds for a change. */
const NEAREST_SECONDS = 180;
/** Recorded time of the cases in one part of the full run; the rest of the hour is for installation and slow machines. */
const SHARD_SECONDS = 30 * 60;
/** A seed of the cluster profile takes about two CPU seconds on a slow machine, so a part takes 40 minutes there. */
const CLUSTER_SEEDS_PER_PART = 2_500;
const CLUSTER_PARTS = 4;
const DETERMINISM_PARTS = 2;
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

const sim = (options: string): Step => ({ command: `npm run -s sim -- ${options}` });
const systemPackages: Step = { command: 'bash tools/ci/install-system-packages.sh' };
const fullRunPackages: Step = { command: `${systemPackages.command} --full` };

function conformance(name: string | number, options: string): Step {
  const report = `${REPORTS}/conformance-${name}.xml`;
  return { command: `npm run -s conformance -- ${options} --all-needs --junit ${report}`, report };
}

const endurance = (name: string, options: string): Stage => ({
  name,
  steps: [systemPackages, { command: `npm run -s endurance -- ${options}` }],
});

const numbered = (name: string, count: number, stepsOf: (index: number) => Step[]): Stage[] =>
  Array.from({ length: count }, (_, index) => ({ name: `${name}-${index + 1}`, steps: stepsOf(index) }));

/** The gate. Its seeds are constants, so that it cannot fail a change for an older bug that a new seed happens to find. */
export const GATE_STAGES: Stage[] = [
  {
    name: 'quick',
    failFast: true,
    steps: [
      systemPackages,
      { command: 'npm run -s check' },
      { command: 'npm run -s check:python' },
      { command: 'npm run -s docs -- --build' },
      { command: 'npm test', report: `${REPORTS}/jest.json` },
    ],
  },
  { name: 'regression-seeds', steps: [sim('--regressions')] },
  {
    name: 'conformance',
    steps: [
      conformance('core', '--tier core --seed 1 --patient'),
      conformance('nearest', `--nearest ${NEAREST_SECONDS} --seed 1 --patient`),
    ],
  },
];

/** The parts of the full run, with `first` as their first seed. Each runs alone on a clean clone, in an hour or less. */
export function fullStages(first: number): Stage[] {
  const seeds = (profile: string, count: number, from = first) =>
    sim(`--profile ${profile} --seeds ${count} --from ${from}`);
  const { cases } = readDurations();
  const shards = Math.ceil(Object.values(cases).reduce((sum, seconds) => sum + seconds, 1) / SHARD_SECONDS);
  const slowReport = `${REPORTS}/jest-slow.json`;
  const roundsReport = `${REPORTS}/jest-all-rounds.json`;
  const parts: Stage[] = [
    // A new advisory concerns every commit alike, so it must not fail the gate of a change.
    { name: 'audit', steps: [{ command: 'npm run -s audit -- --if-served' }] },
    {
      name: 'slow-specs',
      steps: [
        systemPackages,
        { command: `npm run -s test:slow -- --json --outputFile=${slowReport}`, report: slowReport },
      ],
    },
    {
      name: 'all-rounds',
      steps: [
        { command: `env FUZZ_RUNS=5000 npm run -s jest -- --json --outputFile=${roundsReport}`, report: roundsReport },
      ],
    },
    {
      name: 'planted-bugs',
      steps: [sim('--planted'), { command: 'node tools/runtime/exec.mjs tools/sim/run-patched-specs.ts' }],
    },
    { name: 'crash-points', steps: [sim('--crash-points 1')] },
    { name: 'simulation-sample', steps: [sim(`--seeds 20 --from ${first}`)] },
    ...Object.entries(SEED_COUNTS).map(([name, counts]) => ({
      name,
      steps: Object.entries(counts).map(([profile, count]) => seeds(profile, count)),
    })),
    ...numbered('simulation-cluster', CLUSTER_PARTS, (index) => [
      seeds('cluster', CLUSTER_SEEDS_PER_PART, first + index * CLUSTER_SEEDS_PER_PART),
    ]),
    ...numbered('determinism', DETERMINISM_PARTS, (index) =>
      // The first step mixes the profiles, to find state that they share.
      ['--seeds 3', ...ALL_PROFILES.map((profile) => `--profile ${profile}`)]
        .filter((_, at) => at % DETERMINISM_PARTS === index)
        .map((selection) => sim(`--determinism ${selection} --from ${first}`)),
    ),
    // A schedule takes up to twice as long as planned, so --stop-after sets the length.
    endurance('endurance', `--minutes 45 --stop-after 45 --seed ${first}`),
    endurance('endurance-high-throughput', `--minutes 30 --variant high-throughput --seed ${first}`),
    {
      name: 'cpu-cost',
      steps: [systemPackages, { command: `npm run -s bench -- cpu --against ${lastRelease()} --check` }],
    },
    { name: 'mutation', steps: [{ command: 'npm run -s mutate' }] },
    ...numbered('conformance', shards, (index) => [
      fullRunPackages,
      conformance(index + 1, `--shard ${index + 1}/${shards} --seed ${first}`),
    ]),
  ];
  return parts.map((part) => ({ ...part, repeat: `bash .ci/run full ${part.name} --seed ${first}` }));
}
