export { acknowledgementsOf, type Acknowledgement, type AcknowledgementBatch } from './acknowledgement';
export type { AcquiredRange, ReadBatch } from './acquire-records';
export { SharePartition, type UndeliverableRecords, type SharePartitionLimits } from './share-partition';
export { shareLag } from './share-state/share-lag';
export { shareKey, type ShareState } from './share-state/share-state';
export {
  deleteShareState,
  initializeShareState,
  readShareState,
  shareStateTombstone,
  snapshotsOf,
  writeShareState,
  type ShareStateDecision,
  type ShareStateContext,
} from './share-state/share-state-decisions';
export type { ShareStateRecord } from './share-state/share-state-record';
export { decodeShareStateRecord, encodeShareStateRecord, snapshotKeyOf } from './share-state/share-state-record-codec';
export { ShareStatesImage } from './share-state/share-states-image';
export { stateBatchesFromWire, stateBatchesToWire } from './share-state/state-batches-wire';
