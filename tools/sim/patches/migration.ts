// Planted bugs in the migration from ZooKeeper to KRaft. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const MIGRATION_BUGS: PatchedBug[] = [
  {
    bug: 'migration: the load skips the producer ids',
    profile: 'migration',
    patches: [
      {
        file: 'copy-cluster.ts',
        find: "type !== 'FeatureLevelRecord'",
        replace: "type !== 'FeatureLevelRecord' && type !== 'ProducerIdsRecord'",
      },
    ],
  },
  {
    bug: 'migration: the KRaft controller pushes no ACLs',
    profile: 'migration',
    patches: [
      {
        file: 'broker-pushes.ts',
        find: "record.type === 'FeatureLevelRecord'",
        replace: "record.type === 'FeatureLevelRecord' || record.type === 'AccessControlEntryRecord'",
      },
    ],
  },
  {
    bug: 'migration: a new controller does not delete the topics that ZooKeeper still has',
    profile: 'migration',
    patches: [{ file: 'sync-writes.ts', find: 'staleTopicDeletions(image, found, context)', replace: '[]' }],
  },
  {
    bug: 'migration: a change is pushed before it is written',
    profile: 'migration',
    patches: [
      {
        file: 'dual-writer.ts',
        find: 'const last = changes.at(-1)',
        insert: 'for (const change of changes) this.#written(change);',
      },
    ],
  },
  {
    bug: 'migration: a rollback does not wait for ZooKeeper',
    profile: 'migration',
    patches: [
      {
        file: 'active-migration.ts',
        find: "state === 'ROLLED_BACK' && !wasLoaded",
        replace: "state === 'ROLLED_BACK'",
      },
      {
        file: 'dual-writer.ts',
        find: 'this.#backlog.length > 0',
        replace: 'this.#backlog.length > 0 && isMigrating(this.driver.controller.committedImage())',
      },
    ],
  },
  {
    bug: 'migration: a rollback before the load writes the empty image',
    profile: 'migration',
    patches: [{ file: 'active-migration.ts', find: '!wasLoaded', replace: 'false' }],
  },
  {
    bug: 'migration: the quorum claims again after a forced rollback',
    profile: 'migration',
    patches: [{ file: 'decide-claim.ts', after: 'if (', find: "state === 'MIGRATION'", replace: 'false' }],
  },
  {
    bug: 'migration: a broker runs for controller despite /migration',
    profile: 'migration',
    patches: [{ file: 'controller-election.ts', find: 'seen.migration === undefined', replace: 'true' }],
  },
  {
    bug: 'migration: a broker retains the metadata log of the first attempt',
    profile: 'migration',
    patches: [{ file: 'broker-server.ts', after: 'if (', find: 'this.#isZookeeperMode', replace: 'false' }],
  },
];
