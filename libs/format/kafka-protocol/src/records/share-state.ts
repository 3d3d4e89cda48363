import { array, int16, int32, int64, int64Clamped, int8, string, uuid } from '../field';
import { defineRecordSchema } from './record-schema';

const sharePartition = { groupId: string('0+'), topicId: uuid('0+'), partition: int32('0+') };
const flexible = { min: 0, max: 0, flexibleFrom: 0 };
const stateBatches = array('0+', {
  firstOffset: int64('0+'),
  lastOffset: int64('0+'),
  deliveryState: int8('0+'),
  deliveryCount: int16('0+'),
});

/** Key of a share-partition snapshot in `__share_group_state`. The key's version is the record type. */
export const shareSnapshotKey = defineRecordSchema(sharePartition, { min: 0, max: 0 });
/** A snapshot of a share partition's state: its start offset and the delivery state of its records (KIP-932). */
export const shareSnapshotValue = defineRecordSchema(
  {
    snapshotEpoch: int32('0+'),
    stateEpoch: int32('0+'),
    leaderEpoch: int32('0+'),
    startOffset: int64('0+'),
    deliveryCompleteCount: int32('0+', { tag: 0, default: -1 }),
    createTimestamp: int64Clamped('0+'),
    writeTimestamp: int64Clamped('0+'),
    stateBatches,
  },
  flexible,
);

/** Key of a share-partition update in `__share_group_state`. */
export const shareUpdateKey = defineRecordSchema(sharePartition, { min: 1, max: 1 });
/** A change to a share partition's state since the snapshot with `snapshotEpoch`. */
export const shareUpdateValue = defineRecordSchema(
  {
    snapshotEpoch: int32('0+'),
    leaderEpoch: int32('0+'),
    startOffset: int64('0+'),
    deliveryCompleteCount: int32('0+', { tag: 0, default: -1 }),
    stateBatches,
  },
  flexible,
);
