export {
  BATCH_HEADER_BYTES,
  LOG_OVERHEAD_BYTES,
  readBatchExtent,
  ReusedBatchExtent,
  type BatchExtent,
  readBatchHeader,
  tryReadBatchHeader,
  type BatchHeader,
  type Compression,
  type TimestampType,
} from './batch-header';
export { computeBatchCrc, verifyCrc } from './batch-crc';
export { verifyCrcsAtOnce } from './verify-crcs-at-once';
export { batchesOf, type BatchView } from './batches-of';
export { clearProducer } from './clear-producer';
export { stampBatch, stampTimestamps } from './stamp-batch';
export { encodeBatch, type NewBatch, type NewRecord, type RecordHeader } from './encode-batch';
export { CompressedBatch, decodeRecords, type LogRecord, type LogRecordHeader } from './decode-records';
export { lazyRecords, type LazyRecord } from './lazy-records';
export { partitionOfKey } from './partition-of-key';
export { checkProducedFrame, declaredCompression, declaresTransaction } from './produced-frame';
export { validateProducedBatch } from './validate-produced-batch';
export {
  checkRecords,
  REJECTED_RECORDS_MAX,
  type BatchResult,
  type RecordRules,
  type RejectedBatch,
  type RejectedRecord,
} from './check-records';
export { findRecord, type RecordOffsetAndTimestamp } from './find-record';
export { STORED_RECORDS_BYTES_MAX } from './stored-records-limit';
export { clampTimestamp } from './record-timestamps';
export { replaceRecords } from './replace-records';
export { walkRecords, type WalkedRecord } from './record-walk';
export { chooseRecords, deleteHorizonOf, emptyBatch, retainRecords, type RetainedRecords } from './retain-records';
export {
  decodeControlRecord,
  encodeControlBatch,
  type ControlRecord,
  type UnknownControlRecord,
} from './control-records/control-record';
export {
  encodeTransactionMarker,
  readTransactionMarker,
  type NewTransactionMarker,
  type TransactionMarker,
  type TransactionOutcome,
} from './control-records/transaction-marker';
export type { VoterEndpoint, VoterEntry, Voters } from './control-records/voters';
export { walkSchemaIds } from './walk-schema-ids';
