// The code that is mutated, and the tests that must kill the mutants.
import type { ProfileName } from '../sim/tasks.ts';

/** Rules with their tests. No test of another suite runs against these rules, so a new suite changes no other result. */
export interface Suite {
  /** Glob patterns of the files to mutate. Spec files among them are left out. */
  rules: string[];
  specs: string[];
  seeds: [profile: ProfileName, count: number][];
}

const CLUSTER_SEEDS: Suite['seeds'] = [
  ['cluster', 12],
  ['controller', 6],
];

export const SUITES: Suite[] = [
  // Replication, the controller's rules for partitions, and the recovery of a log.
  {
    rules: [
      'libs/core/replication/src/*.ts',
      'libs/core/controller/src/partitions/*.ts',
      'libs/engine/log-store/src/*/{load-log,plan-truncation,rebuild-producers,truncate-log}.ts',
      'libs/engine/log-store/src/recovery/scan-valid-batches.ts',
      'libs/engine/log-store/src/directory/open-log-directory.ts',
    ],
    specs: ['libs/{core/replication,core/controller,engine/log-store}/src/**/*.spec.ts'],
    seeds: CLUSTER_SEEDS,
  },
  // The order in which a log directory's changes are executed and reported, and the memory of its writes.
  {
    rules: ['libs/engine/disk-queue/src/{change-queue,set-aside-changes,unwritten-ranges,write-buffer}.ts'],
    specs: [
      'libs/engine/disk-queue/src/{change-queue,evicted-files,large-write,unwritten-ranges,write-behind-disk,write-buffer}.spec.ts',
    ],
    seeds: [],
  },
  // What a tiered log uploads and deletes, and how it restarts.
  {
    rules: ['libs/engine/log-store/src/tiering/*.ts'],
    specs: ['libs/engine/log-store/src/tiering/*.spec.ts'],
    seeds: [['tiered-storage', 1]],
  },
  // The replica of a tiered partition.
  {
    rules: ['libs/server/replica-manager/src/tiering/*.ts'],
    specs: ['libs/server/replica-manager/src/tiering/*.spec.ts'],
    seeds: [['tiered-storage', 1]],
  },
  // The leader of a mirror partition.
  {
    rules: ['libs/server/replica-manager/src/mirror/*.ts'],
    specs: ['libs/server/replica-manager/src/mirror/mirror-leader.spec.ts'],
    seeds: [['mirror', 1]],
  },
  // The proofs that a remote object may be deleted.
  {
    rules: [
      'libs/server/remote-log-manager/src/{leader/remote-retention,garbage/classify-object,garbage/find-garbage}.ts',
    ],
    specs: ['libs/server/remote-log-manager/src/**/*.spec.ts'],
    seeds: [['tiered-storage', 1]],
  },
  // The controller's rules for remote logs and mirrors.
  {
    rules: ['libs/core/controller/src/{remote-log,mirror}/*.ts'],
    specs: ['libs/core/controller/src/transcripts.spec.ts', 'libs/core/controller/src/{remote-log,mirror}/*.spec.ts'],
    seeds: [
      ['tiered-storage', 1],
      ['mirror', 1],
    ],
  },
  // What a mirror copies, syncs and verifies. `preflight/` only words advice.
  {
    rules: ['libs/core/mirror/src/*.ts', 'libs/core/mirror/src/{fetch,sync,verify}/*.ts'],
    specs: ['libs/core/mirror/src/**/*.spec.ts'],
    seeds: [['mirror', 1]],
  },
];

/** Transactions, `read_committed` and groups: what `--simulation` mutates. */
export const SIMULATED_SUITE: Suite = {
  rules: [
    'libs/core/transactions/src/{add-partitions,end-transaction,fence-transaction,init-producer-id}.ts',
    'libs/core/groups/src/offsets/{commit-offsets,fetch-offsets,validate-offset-commit}.ts',
    'libs/core/group-metadata/src/image/pending-offsets.ts',
    'libs/core/groups/src/classic-groups/{heartbeat,member-checks,rebalance,sync-group}.ts',
    'libs/core/groups/src/consumer-groups/{handle-heartbeat,offset-checks,reconcile}.ts',
    'libs/core/replication/src/{open-transactions,producer-state}.ts',
    'libs/engine/log-store/src/segments/transaction-index.ts',
    'libs/server/replica-manager/src/{fetch/read-for-client,partition/transaction-guard,produce/admit-transaction}.ts',
    'libs/server/transaction-coordinator/src/{marker-writer,written-decisions}.ts',
  ],
  specs: [],
  seeds: CLUSTER_SEEDS,
};
