// What the runner passes to the `run` function of a conformance case.
import type { Cluster, ClusterOptions } from './cluster.ts';

/** Prints a line of the case's report, such as a measured figure. */
export type Note = (line: string) => void;

/** Starts a cluster of the kind that the case runs on (cluster-kinds.ts). */
export type StartCluster = (options?: ClusterOptions) => Promise<Cluster>;

export interface CaseContext {
  readonly startCluster: StartCluster;
  /** The value of `--rounds`, which selects the long version of a case. */
  readonly rounds?: number;
}
