import { NO_EPOCH, NO_PRODUCER_ID } from '@milena/model';
import { computeBatchCrc } from './batch-crc';
import { BATCH_FIELD } from './batch-header';
import type { BatchView } from './batches-of';
import { decodeRecords } from './decode-records';
import { writeInt64 } from './stamp-batch';

const NO_SEQUENCE = -1;
/** In the value of a transaction marker, the coordinator epoch follows the version. */
const COORDINATOR_EPOCH_POSITION = 2;

/**
 * Removes in place what a batch tells about its producer, and recomputes the CRC. A transactional batch loses only its
 * sequence numbers, because consumers need its producer id, and a transaction marker gets `coordinatorEpoch`.
 */
export function clearProducer({ header, bytes }: BatchView, coordinatorEpoch: number): void {
  if (header.producerId === NO_PRODUCER_ID) return;
  bytes.writeInt32BE(NO_SEQUENCE, BATCH_FIELD.baseSequence);
  if (header.isControl) {
    for (const { value } of decodeRecords(bytes)) value?.writeInt32BE(coordinatorEpoch, COORDINATOR_EPOCH_POSITION);
  } else if (!header.isTransactional) {
    writeInt64(bytes, NO_PRODUCER_ID, BATCH_FIELD.producerId);
    bytes.writeInt16BE(NO_EPOCH, BATCH_FIELD.producerEpoch);
  }
  bytes.writeUInt32BE(computeBatchCrc(bytes), BATCH_FIELD.crc);
}
