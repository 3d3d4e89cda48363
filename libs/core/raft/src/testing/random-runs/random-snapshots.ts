import { createSeededRandom, type SeededRandom } from '@milena/platform/testing';
import type { TestCluster } from '../test-cluster';

/** Creates snapshots and deletes old records at random on each replica. The frequency is drawn once per run. */
export class RandomSnapshots {
  private readonly random: SeededRandom;
  private readonly eagerness: number;
  /** Snapshot chunk size, chosen so that a snapshot takes from one to dozens of chunks. */
  readonly pieceBytes: number;

  constructor(seed: number) {
    this.random = createSeededRandom(seed).fork('snapshots');
    this.eagerness = [0, 0.1, 0.4, 0.8][this.random.below(4)] ?? 0;
    this.pieceBytes = 20 + this.random.below(this.random.chance(0.6) ? 60 : 3000);
  }

  act(cluster: TestCluster): void {
    // Real replicas that have replayed the same number of bytes create a snapshot at the same offset.
    const isDue = this.random.chance(this.eagerness / 2);
    for (const node of cluster.nodes.values()) {
      if (!node.isUp()) continue;
      if (isDue || this.random.chance(this.eagerness / 2)) node.makeSnapshot();
      if (this.random.chance(this.eagerness / 2)) node.clean();
    }
  }
}

/** How many snapshots the replicas of a cluster installed. */
export function installsIn(cluster: TestCluster): number {
  return [...cluster.nodes.values()].reduce((sum, { installs }) => sum + installs, 0);
}
