// Planted bugs in what keeps the ids of the schema registry safe (decision 84). README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const SCHEMA_REGISTRY_BUGS: PatchedBug[] = [
  {
    bug: 'schema registry: the leader ignores the expected offset',
    profile: 'schema-registry',
    patches: [{ file: 'append-to-partitions.ts', find: 'expectedOffset !== logEndOffset', replace: 'false' }],
  },
  {
    bug: 'schema registry: an unknown outcome counts as appended',
    profile: 'schema-registry',
    patches: [{ file: 'partition-client.ts', find: "success('unknown')", replace: "success('appended' as const)" }],
  },
  {
    bug: 'schema registry: a deposed leader is believed',
    profile: 'schema-registry',
    patches: [
      {
        file: 'partition-client.ts',
        find: 'this.#confirmation.confirm(leader)',
        replace: 'Promise.resolve(success(undefined))',
      },
    ],
  },
  {
    bug: 'schema registry: a new leader reports a stale high watermark',
    profile: 'schema-registry',
    patches: [{ file: 'list-offset.ts', find: 'partition.catchUpOffset !== undefined', replace: 'false' }],
  },
  {
    bug: 'schema registry: a removed tombstone goes unnoticed',
    profile: 'schema-registry',
    patches: [{ file: 'log-reader.ts', find: 'leavesGap(replica.position, batch)', replace: 'false' }],
  },
  {
    bug: 'schema registry: compaction frees the id of a deleted schema',
    profile: 'schema-registry',
    patches: [{ file: 'schema-state.ts', find: 'Math.max(this.#highestId, record.id)', replace: 'this.#highestId' }],
  },
];
