// What tools/sim sends to its worker processes, and what they send back.
import type * as simulation from '@milena/simulation';
import type { CrashReport, Profile, RunOptions, Script, SeedReport } from '@milena/simulation';

/** The exports of the simulation's bundle. */
export type Simulation = typeof simulation;

export type ProfileName = Profile['name'];

export type WriteMode = NonNullable<RunOptions['writes']>;

export interface Logging {
  /** The lowest level of the nodes' log lines that is recorded. Default: none are. */
  log?: string;
  /** Print the lines at once, instead of returning the last ones with a violation. */
  always?: boolean;
}

export interface SeedTask extends Logging {
  profile: ProfileName;
  seed: number;
  plantedBug?: string;
  script?: Script;
  /** Default: the seed decides. */
  writes?: WriteMode;
  /** Return the run's choices, which are large. Otherwise the report has none. */
  withChoices?: boolean;
}

export interface CrashTask extends Logging {
  /** The name of a scenario of crash-points.ts. */
  crashPoints: string;
  /** Without it, the scenario runs to its end, and the report has the number of its effects. */
  crash?: { at: number; mode: Parameters<Simulation['playCrash']>[2] };
}

export type Task = SeedTask | CrashTask;

export type ReportOf<Each extends Task> = (Each extends CrashTask ? CrashReport : SeedReport) & { log?: string[] };
