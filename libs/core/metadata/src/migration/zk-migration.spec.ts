import { offset, uuidFromBytes } from '@milena/model';
import {
  createDelta,
  createSnapshotDelta,
  decodeMetadataRecord,
  emptyImage,
  encodedRecords,
  type MetadataImage,
  type MetadataRecord,
} from '../index';

const migrationId = uuidFromBytes(Buffer.alloc(16, 7));
const node = { incarnationId: migrationId, listeners: [], features: [] };

function replayed(base: MetadataImage, ...records: readonly MetadataRecord[]) {
  const delta = createDelta(base);
  records.forEach((record, index) => delta.replay(record, offset(base.provenance.offset + 1 + index), 1));
  return { image: delta.apply(), delta };
}

describe('the migration state', () => {
  it('survives a snapshot, and so do the marks on registrations', () => {
    const { image } = replayed(
      emptyImage,
      { type: 'ZkMigrationStateRecord', state: 'ROLLED_BACK', migrationId, wasLoaded: true },
      { type: 'RegisterControllerRecord', controllerId: 101, ...node, zkMigrationReady: true },
      {
        type: 'RegisterBrokerRecord',
        brokerId: 1,
        ...node,
        logDirectories: [],
        fenced: true,
        inControlledShutdown: false,
        isMigratingZkBroker: true,
      },
      { type: 'UnfenceBrokerRecord', brokerId: 1, brokerEpoch: offset(2) },
    );
    const delta = createSnapshotDelta(emptyImage, image.provenance);
    for (const value of encodedRecords(image)) delta.load(decodeMetadataRecord(Buffer.from(value)));
    const loaded = delta.apply();
    expect(loaded.zkMigration).toEqual({ state: 'ROLLED_BACK', migrationId, wasLoaded: true });
    expect([loaded.broker(1)?.isMigratingZkBroker, loaded.controllers()[0]?.zkMigrationReady]).toEqual([true, true]);
    expect(delta.hasChanged('zkMigration')).toBe(true);
  });

  it('is a change by itself, which an aborted transaction undoes', () => {
    const before = replayed(emptyImage, { type: 'ZkMigrationStateRecord', state: 'PRE_MIGRATION', migrationId });
    expect(before.delta.isEmpty).toBe(false);
    const { image, delta } = replayed(
      before.image,
      { type: 'BeginTransactionRecord', name: 'load' },
      { type: 'ZkMigrationStateRecord', state: 'MIGRATION', migrationId },
      { type: 'AbortTransactionRecord', reason: 'failover' },
    );
    expect([image.zkMigration.state, delta.hasChanged('zkMigration')]).toEqual(['PRE_MIGRATION', false]);
  });
});
