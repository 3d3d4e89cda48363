import { ZkMigrationStateRecordSchema } from '@milena/proto/metadata/records';
import { recordMessage } from '../codec/record-message';
import { zkMigrationStateOnWire } from '../codec/wire-values';
import { noZkMigration, type ZkMigration } from '../migration/zk-migration';
import { forgetDeletedTopics, type ProducerParts } from './producer-record-types';
import type { PartTable, RecordTypes } from './record-type';

/** Sets the state of the migration from ZooKeeper to KRaft. */
export interface ZkMigrationStateRecord extends ZkMigration {
  readonly type: 'ZkMigrationStateRecord';
}

export interface MigrationParts {
  zkMigration: ZkMigration;
}

export const MIGRATION_RECORD_TYPES: RecordTypes<ZkMigrationStateRecord, MigrationParts & ProducerParts> = {
  ZkMigrationStateRecord: {
    id: 21,
    message: recordMessage(
      ZkMigrationStateRecordSchema,
      ({ state, migrationId, wasLoaded = false }: ZkMigrationStateRecord) => ({
        zkMigrationState: zkMigrationStateOnWire.toWire(state),
        migrationId,
        wasLoaded,
      }),
      ({ zkMigrationState, migrationId, wasLoaded }) => ({
        type: 'ZkMigrationStateRecord',
        state: zkMigrationStateOnWire.fromWire(zkMigrationState),
        migrationId,
        ...(wasLoaded && { wasLoaded }),
      }),
    ),
    replay: (draft, { state, migrationId, wasLoaded }) => {
      draft.zkMigration = { state, migrationId, ...(wasLoaded === true && { wasLoaded }) };
      // This record ends the load from ZooKeeper, which has no record of deleted topics.
      if (state === 'MIGRATION') forgetDeletedTopics(draft);
    },
  },
};

export const MIGRATION_PARTS: PartTable<MigrationParts, ZkMigrationStateRecord> = {
  zkMigration: {
    empty: noZkMigration,
    snapshot: (migration) => (migration.state === 'NONE' ? [] : [{ type: 'ZkMigrationStateRecord', ...migration }]),
  },
};
