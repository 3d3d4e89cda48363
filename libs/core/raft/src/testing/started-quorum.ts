import { TestCluster, type TestClusterOptions } from './test-cluster';

/** Options of `startedQuorum`. The defaults are three voters and seed 1. */
export interface StartedQuorumOptions extends Partial<TestClusterOptions> {
  /** Values that the leader appends right after its election. Default: none. */
  readonly values?: readonly string[];
  /** How long the cluster runs after the election and the append. */
  readonly settleMs: number;
}

/** Starts a test cluster and runs it until node 3 leads epoch 1 and has committed its LeaderChange record. */
export function startedQuorum({ values, settleMs, ...options }: StartedQuorumOptions): TestCluster {
  const cluster = new TestCluster({ voters: 3, seed: 1, ...options });
  for (const node of cluster.nodes.values()) node.start();
  cluster.runUntil(() => cluster.leader?.raft?.highWatermark !== undefined);
  if (values !== undefined) cluster.leader?.append(values);
  cluster.run(settleMs);
  const { leader } = cluster;
  if (leader?.id !== 3) throw new Error(`node ${leader?.id ?? 'none'} leads, and specs expect 3`);
  return cluster;
}
