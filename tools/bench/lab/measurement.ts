import type { Experiment, LabMode } from './lab-options.ts';

/** The result of one run of an experiment, as seen by clients. Times are in milliseconds since the triggering event. */
export interface Observed {
  /** Time until another broker became the active controller; undefined if the controller did not change. */
  readonly controllerMs?: number;
  /** Time until every broker reported the complete outcome to clients. */
  readonly completeMs: number;
  /**
   * Time between the first and the last broker reporting the outcome, during which clients get inconsistent metadata.
   */
  readonly disagreementMs: number;
  /** Number of metadata gRPC requests sent by the surviving brokers, excluding heartbeats and replication. */
  readonly requests: number;
  /** Number of znodes written to ZooKeeper. */
  readonly znodes: number;
}

/** The median results of an experiment for one cluster size and mode. */
export interface Measurement extends Observed {
  readonly experiment: Experiment;
  /** Number of partitions in the cluster. */
  readonly partitions: number;
  readonly mode: LabMode;
}

/** Computes `completeMs` and `disagreementMs` from the time at which each broker reported the outcome. */
export function agreement(reportedMs: readonly number[]): Pick<Observed, 'completeMs' | 'disagreementMs'> {
  const completeMs = Math.max(...reportedMs);
  return { completeMs, disagreementMs: completeMs - Math.min(...reportedMs) };
}

/** Computes the median of each field separately. `rounds` must not be empty. */
export function medians(rounds: readonly Observed[]): Observed {
  const of = (value: (round: Observed) => number) => Math.round(median(rounds.map(value)));
  const isElection = rounds.every(({ controllerMs }) => controllerMs !== undefined);
  return {
    ...(isElection ? { controllerMs: of(({ controllerMs = 0 }) => controllerMs) } : {}),
    completeMs: of(({ completeMs }) => completeMs),
    disagreementMs: of(({ disagreementMs }) => disagreementMs),
    requests: of(({ requests }) => requests),
    znodes: of(({ znodes }) => znodes),
  };
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? NaN) + (sorted[Math.ceil(middle)] ?? NaN)) / 2;
}
