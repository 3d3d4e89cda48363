import { NO_PRODUCER_ID, offset, type Offset } from '@milena/model';
import {
  BATCH_HEADER_BYTES,
  LOG_OVERHEAD_BYTES,
  tryReadBatchHeader,
  verifyCrc,
  type BatchHeader,
} from '@milena/record-batch';

/** The position of the magic byte, which is the same in all message formats. */
const MAGIC_AT = 16;

/** The log of a mirror partition's leader, as far as it decides which batches may follow. */
export interface MirrorLogEnd {
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  /** The leader epoch of the last batch; -1 if there is none. */
  readonly lastEpoch: number;
  /** The partition's own leader epoch. */
  readonly leaderEpoch: number;
}

/** Why a batch from the source is not appended. */
export type BatchObstacle =
  /** The controller must first raise the partition's leader epoch to `leaderEpoch`, the highest in the response. */
  | { readonly kind: 'higher-epoch'; readonly leaderEpoch: number }
  /** The first batch spans the log end offset. So the source has replaced the records from `offset` on. */
  | { readonly kind: 'diverging'; readonly offset: Offset }
  /** The batch can never be mirrored, so the partition must stop. */
  | { readonly kind: 'invalid'; readonly offset: Offset; readonly message: string }
  /** The header is malformed. Another fetch may return an intact one. */
  | { readonly kind: 'corrupt'; readonly message: string };

/** The leading batches of a fetch response that can be appended to a mirror partition. */
export interface SelectedBatches {
  /** The size of those batches; 0 if there are none. */
  readonly bytes: number;
  /** What is wrong with the next batch. Undefined if there is none, or if the response ends inside it. */
  readonly obstacle: BatchObstacle | undefined;
}

/** Checks the batch headers in the records of a fetch response against the log. It does not verify CRCs. */
export function selectBatches(records: Buffer, log: MirrorLogEnd): SelectedBatches {
  let bytes = 0;
  let previous: Previous = { nextOffset: log.logEndOffset, partitionLeaderEpoch: log.lastEpoch };
  let obstacle: BatchObstacle | undefined;
  for (let position = 0; obstacle === undefined && position + MAGIC_AT < records.length;) {
    const next = readNext(records.subarray(position), previous, position === 0 ? log.logStartOffset : undefined);
    if (next === undefined) break;
    if ('kind' in next) obstacle = next;
    else {
      position += next.sizeInBytes;
      previous = next;
      if (next.partitionLeaderEpoch <= log.leaderEpoch) bytes = position;
    }
  }
  const leaderEpoch = previous.partitionLeaderEpoch;
  return { bytes, obstacle: leaderEpoch > log.leaderEpoch ? { kind: 'higher-epoch', leaderEpoch } : obstacle };
}

type Previous = Pick<BatchHeader, 'nextOffset' | 'partitionLeaderEpoch'>;

/** Returns undefined if the batch is incomplete. `logStartOffset` is set for the first batch of a response. */
function readNext(
  bytes: Buffer,
  previous: Previous,
  logStartOffset: Offset | undefined,
): BatchHeader | BatchObstacle | undefined {
  const { nextOffset: at } = previous;
  const invalid = (reason: string, from = at): BatchObstacle => ({
    kind: 'invalid',
    offset: offset(Math.max(from, at)),
    message: `The source's batch at offset ${from} ${reason}.`,
  });
  const magic = bytes.readInt8(MAGIC_AT);
  if (magic === 0 || magic === 1) return invalid(`has message format v${magic}, and only v2 can be mirrored`);
  if (bytes.length < BATCH_HEADER_BYTES) return undefined;
  const header = tryReadBatchHeader(bytes);
  if (header === undefined && isIntact(bytes))
    return invalid('has a header that Milena cannot store, such as a producer id above 2^53');
  if (header === undefined) return { kind: 'corrupt', message: `The source's batch at offset ${at} is malformed.` };
  if (header.sizeInBytes > bytes.length) return undefined;
  const { baseOffset, nextOffset, partitionLeaderEpoch: epoch } = header;
  // Replicas compare their logs by leader epoch. Without one, a follower could not detect that it has diverged.
  if (epoch < 0) return invalid('has no leader epoch', baseOffset);
  // The log reads a control batch in place, and indexes transactions by producer id.
  if (header.isControl && header.compression !== 'none') return invalid('is a compressed control batch', baseOffset);
  if ((header.isTransactional || header.isControl) && header.producerId < NO_PRODUCER_ID)
    return invalid(`has the producer id ${header.producerId}`, baseOffset);
  const spansEnd = logStartOffset !== undefined && baseOffset < at && nextOffset > at;
  // An empty log may begin inside a batch. Otherwise the source's log start offset has hidden the divergence from its epochs.
  if (spansEnd && logStartOffset < at)
    return { kind: 'diverging', offset: offset(Math.max(baseOffset, logStartOffset)) };
  if (epoch < previous.partitionLeaderEpoch)
    return invalid(`has leader epoch ${epoch}, after epoch ${previous.partitionLeaderEpoch}`, baseOffset);
  if (baseOffset < at && !spansEnd)
    return invalid(`overlaps the mirrored records, which end at offset ${at}`, baseOffset);
  return header;
}

/** Whether the first batch is complete, has the current format and passes its CRC check. */
function isIntact(bytes: Buffer): boolean {
  const end = LOG_OVERHEAD_BYTES + bytes.readInt32BE(LOG_OVERHEAD_BYTES - 4);
  const isComplete = end >= BATCH_HEADER_BYTES && end <= bytes.length;
  return isComplete && bytes[MAGIC_AT] === 2 && verifyCrc(bytes, 0, end);
}
