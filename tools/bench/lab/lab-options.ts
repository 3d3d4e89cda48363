import type { OutputFormat } from '@milena/cli-runtime';

/** The metadata modes that the lab compares: ZooKeeper and KRaft. */
export const LAB_MODES = ['zookeeper', 'kraft'] as const;
/** The metadata mode of a lab cluster: `zookeeper` or `kraft`. */
export type LabMode = (typeof LAB_MODES)[number];

/** The experiments, in the order in which they run. */
export const EXPERIMENTS = ['topic-created', 'controlled-shutdown', 'controller-dies'] as const;
export type Experiment = (typeof EXPERIMENTS)[number];

export interface LabOptions {
  /** Cluster sizes in partitions, in ascending order. */
  readonly partitions: readonly number[];
  /** Number of runs per experiment; the median is reported. */
  readonly rounds: number;
  readonly experiment: readonly Experiment[];
  readonly mode: readonly LabMode[];
  /** `host:port,.../chroot` of an external ZooKeeper. Default: the built-in shim. */
  readonly zookeeper?: string;
  /** Parent of the clusters' temporary data directories. */
  readonly data: string;
  /** Path of an SVG file to write. */
  readonly plot?: string;
  readonly output: OutputFormat;
  /** Path of the bundled CLI, which runs the nodes. */
  readonly milenaBundle: string;
}
