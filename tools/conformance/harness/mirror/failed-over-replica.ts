// Checks the segment files of a replica after a failover, with none of Milena's code.
import { batchesIn, HEADER_BYTES, type StoredBatch } from '../bit-rot/segment-bytes.ts';

const epochOf = ({ bytes }: StoredBatch) => bytes.readInt32BE(12);
const producerOf = ({ bytes }: StoredBatch) => bytes.readBigInt64BE(43);
const isTransactional = ({ bytes }: StoredBatch) => (bytes.readInt16BE(21) & 0x10) !== 0;
const isMarker = ({ bytes }: StoredBatch) => (bytes.readInt16BE(21) & 0x20) !== 0;
/** The key of a marker follows five fields of one byte, and has a version and a type. */
const isAbortMarker = (batch: StoredBatch) => isMarker(batch) && batch.bytes.readInt16BE(HEADER_BYTES + 7) === 0;

/**
 * Returns what is wrong with a replica to which no client has written, or undefined. It must hold a prefix of the source's
 * log that reaches `endOffsetMin`, and then one abort marker, in a later leader epoch, for each open transaction.
 */
export function failoverProblem({
  source,
  replica,
  endOffsetMin,
}: {
  source: string;
  replica: string;
  endOffsetMin: number;
}) {
  const originals = batchesIn(source);
  const copies = batchesIn(replica);
  const different = copies.findIndex(({ bytes }, at) => originals[at]?.bytes.equals(bytes) !== true);
  const prefix = different < 0 ? copies : copies.slice(0, different);
  const last = prefix.at(-1);
  if (last === undefined || last.nextOffset < endOffsetMin)
    return `${replica} is a copy up to offset ${last?.nextOffset ?? 0}, not ${endOffsetMin}`;
  const open = new Set<bigint>();
  for (const batch of prefix.filter(isTransactional)) open[isMarker(batch) ? 'delete' : 'add'](producerOf(batch));
  for (const batch of copies.slice(prefix.length)) {
    if (!isAbortMarker(batch) || epochOf(batch) <= epochOf(last) || !open.delete(producerOf(batch)))
      return `${replica} has neither the source's batch nor a needed abort marker at offset ${batch.baseOffset}`;
  }
  return open.size === 0 ? undefined : `${replica} has open transactions of the producers ${[...open].join()}`;
}
