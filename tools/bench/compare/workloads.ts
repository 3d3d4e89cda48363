// The workloads of `npm run bench -- compare`. Each workload is a module in this directory.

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
 * @typedef {Record<string, Record<string, number[]>>} Figures One value per round, by row name and cluster name. A row
 *   whose name ends in `MB/s` or `1/s` is better when higher, any other when lower.
 *
 * @typedef {object} Context
 * @property {((nodes: number, set?: any) => Promise<import('./peers.ts').Peer>)[]} starts Start the clusters to compare.
 * @property {number} rounds Measured rounds for each cluster.
 * @property {(peers: import('./peers.ts').Peer[], load: (peer: any) => Promise<unknown>) => Promise<void>} warmUp Repeats
 *   a load until the clusters have reached full speed.
 * @property {Figures} figures The workload adds its results here.
 * @property {(line: string) => void} print Reports progress.
 *
 * @typedef {object} Workload
 * @property {string} title Heading of the workload's section.
 * @property {string} description The method and its limits, in Markdown, without measured values.
 * @property {string[]} [highlights] Names of the rows for the page's summary: typical loads, not the best results.
 * @property {(context: Context) => Promise<unknown>} measure
 * @property {() => string | undefined} [unsupported] Returns why this machine cannot run the workload.
 * @property {(figures: Figures) => Figures} [comparable] Selects the figures that the summary may use. Default: all.
 * @property {(figures: Figures) => { text: string, images: Record<string, string> }} [render] Replaces the default
 *   table. `images` holds the contents of files in docs/images, by name.
 */

/** @returns {Promise<Workload>} */
export const loadWorkload = (name) => import(`./${name}.ts`);
