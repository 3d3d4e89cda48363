// The workloads of `npm run bench -- compare`. Each workload is a module in this directory.
import type { Peer, StartPeer } from './peers.ts';
import type { Measured } from './rounds.ts';

/** Module names, in the order of the sections of docs/reference/performance.md. */
export const workloadNames = [
  // Throughput first: it is the easiest to reproduce.
  'one-node',
  'three-nodes',
  'slow-disk',
  'hung-broker',
  'compressed',
  'latency',
  'coordinator-restart',
];

/**
 * One value per round, by row name and cluster name. A row whose name ends in `MB/s` or `1/s` is better when
 * higher, any other when lower.
 */
export type Figures = Record<string, ByPeer>;

/** One value per round, by cluster name. */
export type ByPeer = Record<string, number[]>;
export interface Context {
  /** Start the clusters to compare. */
  starts: StartPeer[];
  /** Measured rounds for each cluster. */
  rounds: number;
  /** Repeats a load until the clusters have reached full speed. */
  warmUp: (peers: Peer[], load: (peer: Peer) => Promise<Measured>) => Promise<void>;
  /** The workload adds its results here. */
  figures: Figures;
  /** Reports progress. */
  print: (line: string) => void;
}
export interface Workload {
  /** Heading of the workload's section. */
  title: string;
  /** The method and its limits, in Markdown, without measured values. */
  description: string;
  measure: (context: Context) => Promise<unknown>;
  /** Returns why this machine cannot run the workload. */
  unsupported?: () => string | undefined;
  /** Replaces the default table. `images` holds the contents of files in docs/images, by name. */
  render?: (figures: Figures) => { text: string; images: Record<string, string> };
}

export const loadWorkload = (name: string): Promise<Workload> => import(`./${name}.ts`);
