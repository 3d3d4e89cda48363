import { controlledShutdown, controllerDies } from './experiments/lose-broker.ts';
import { topicCreated } from './experiments/topic-created.ts';
import { withLabCluster, type LabCluster } from './lab-cluster.ts';
import type { Experiment, LabMode, LabOptions } from './lab-options.ts';
import { medians, type Measurement, type Observed } from './measurement.ts';
import { BackgroundTopics } from './topics.ts';

const RUN: Readonly<Record<Experiment, (cluster: LabCluster, ballast: BackgroundTopics) => Promise<Observed>>> = {
  'topic-created': topicCreated,
  'controlled-shutdown': controlledShutdown,
  'controller-dies': controllerDies,
};

/** The environment and callbacks of a lab run. */
export interface LabRun {
  readonly environment: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  /** Called with a progress message before each step. */
  readonly onProgress: (text: string) => void;
  readonly onMeasured: (measurement: Measurement) => void;
}

/** For each mode in turn, starts a cluster, grows it to each size, and runs every experiment at that size. */
export async function runExperiments(options: LabOptions, run: LabRun): Promise<void> {
  for (const mode of options.mode) {
    run.onProgress(`${mode}: starting three brokers`);
    await withLabCluster(mode, options, run, (cluster) => measureCluster(cluster, mode, options, run));
  }
}

async function measureCluster(
  cluster: LabCluster,
  mode: LabMode,
  { partitions: sizes, experiment: experiments, rounds }: LabOptions,
  { onProgress, onMeasured }: LabRun,
): Promise<void> {
  const ballast = new BackgroundTopics(cluster);
  for (const partitions of sizes) {
    onProgress(`${mode}: growing to ${partitions} partitions`);
    await cluster.start();
    await ballast.growTo(partitions);
    for (const experiment of experiments) {
      const observed: Observed[] = [];
      while (observed.length < rounds) {
        onProgress(`${mode}, ${partitions} partitions: ${experiment}, round ${observed.length + 1} of ${rounds}`);
        // Restart the broker that the previous round stopped, and restore its leaderships.
        await cluster.start();
        await ballast.settle();
        observed.push(await RUN[experiment](cluster, ballast));
      }
      onMeasured({ experiment, partitions, mode, ...medians(observed) });
    }
  }
}
