import { createSeededRandom, type SeededRandom } from '@milena/platform/testing';
import { assertSafety } from '../safety-violation';
import type { TestCluster } from '../test-cluster';
import type { TestNode } from '../test-node';

/** How long a leader is partitioned: long enough for the others to elect a new leader before it notices. */
const CUT_OFF_MS = 800;
const READ_INTERVAL_MS = 20;

/**
 * Sends random ReadIndex requests, mostly to replicas that consider themselves leader and sometimes to a partitioned
 * leader. Each response must cover everything that any replica knew to be committed when the request was sent.
 */
export class RandomReads {
  private readonly random: SeededRandom;
  private readonly eagerness: number;
  private responses = 0;

  constructor(
    private readonly cluster: TestCluster,
    private readonly committedCount: () => number,
    seed: number,
  ) {
    this.random = createSeededRandom(seed).fork('reads');
    this.eagerness = [0, 0.3, 0.8][this.random.below(3)] ?? 0;
  }

  /** Number of ReadIndex requests that succeeded. */
  get responded(): number {
    return this.responses;
  }

  act(): void {
    if (this.random.chance(this.eagerness / 10)) this.cutOffLeader();
    for (const node of this.cluster.nodes.values()) {
      const isLeader = node.raft?.leadership.role === 'leader';
      if (this.random.chance(isLeader ? this.eagerness : this.eagerness / 10)) this.send(node);
    }
  }

  private cutOffLeader(): void {
    const { events, leader, network, nodes } = this.cluster;
    if (leader === undefined) return;
    for (const other of nodes.keys()) network.isolate(leader.id, other);
    for (let afterMs = 0; afterMs < CUT_OFF_MS; afterMs += READ_INTERVAL_MS) {
      events.after(afterMs, () => {
        this.send(leader);
      });
    }
    events.after(CUT_OFF_MS, () => {
      network.heal();
    });
  }

  private send(node: TestNode): void {
    const committed = this.committedCount();
    node.serve({ type: 'readIndex', timeoutMs: 50 + this.random.below(1000) }, (response) => {
      if (response.type !== 'readIndex' || response.readIndex === undefined) return;
      const { readIndex } = response;
      assertSafety(
        readIndex >= committed,
        `${node.id} returned read index ${readIndex}, below the committed offset ${committed}`,
      );
      this.responses += 1;
    });
  }
}
