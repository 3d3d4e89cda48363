import type { CrashMode } from '@milena/platform/testing';
import { ELECTION_SCENARIOS } from './crash-points/election-scenarios';
import { LOG_SCENARIOS } from './crash-points/log-scenarios';
import { playScenario, type CrashReport } from './crash-points/play-scenario';
import { REPLICA_SCENARIOS } from './crash-points/replica-scenarios';
import type { CrashScenario } from './crash-points/scenario';
import { SNAPSHOT_SCENARIOS } from './crash-points/snapshot-scenarios';
import { VOTER_SCENARIOS } from './crash-points/voter-scenarios';
import type { WorldOptions } from './world';

export type { CrashReport, CrashScenario };

/** All crash-point scenarios. Each is deterministic, so an effect has the same number in every run. */
export const CRASH_SCENARIOS: readonly CrashScenario[] = [
  ...ELECTION_SCENARIOS,
  ...LOG_SCENARIOS,
  ...SNAPSHOT_SCENARIOS,
  ...VOTER_SCENARIOS,
  ...REPLICA_SCENARIOS,
];

/** Runs a scenario without a crash, to count its effects. */
export function countEffects(scenario: CrashScenario, options?: Pick<WorldOptions, 'onLog'>): Promise<CrashReport> {
  return playScenario(scenario, undefined, options);
}

/** Runs a scenario with a crash just before effect number `at`, counted from 1. */
export function playCrash(
  scenario: CrashScenario,
  at: number,
  mode: CrashMode,
  options?: Pick<WorldOptions, 'onLog'>,
): Promise<CrashReport> {
  return playScenario(scenario, { at, mode }, options);
}
