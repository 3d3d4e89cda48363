// The code that is mutated, and the tests that must kill the mutants.

/** Rules of replication, of the controller for partitions, and of a log's recovery. */
export const RULES = [
  'libs/core/replication/src/*.ts',
  'libs/core/controller/src/partitions/*.ts',
  'libs/engine/log-store/src/{load-log,rebuild-producers,truncate-log}.ts',
  'libs/engine/log-store/src/segments/scan-valid-batches.ts',
  'libs/engine/log-store/src/directory/open-log-directory.ts',
];

/** Rules of transactions, `read_committed` and groups: what `--simulation` mutates. */
export const SIMULATED_RULES = [
  'libs/core/transactions/src/{add-partitions,end-transaction,fence-transaction,init-producer-id}.ts',
  'libs/core/groups/src/offsets/{commit-offsets,fetch-offsets,validate-offset-commit}.ts',
  'libs/core/group-metadata/src/image/pending-offsets.ts',
  'libs/core/groups/src/classic-groups/{heartbeat,member-checks,rebalance,sync-group}.ts',
  'libs/core/groups/src/consumer-groups/{handle-heartbeat,offset-checks,reconcile}.ts',
  'libs/core/replication/src/{open-transactions,producer-state}.ts',
  'libs/engine/log-store/src/segments/transaction-index.ts',
  'libs/server/replica-manager/src/{fetch/read-for-client,partition/transaction-guard,produce/admit-transaction}.ts',
  'libs/server/transaction-coordinator/src/{marker-writer,written-decisions}.ts',
];

export const SPECS = ['libs/{core/replication,core/controller,engine/log-store}/src/**/*.spec.ts'];

/** Seeds of the simulation, by profile. */
export const SEEDS = [
  ['cluster', 12],
  ['controller', 6],
] as const;
