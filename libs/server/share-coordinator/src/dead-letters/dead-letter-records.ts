import { MalformedInput } from '@milena/bytes';
import { awaitFetch } from '@milena/log-store';
import type { Offset } from '@milena/model';
import type { Compressor } from '@milena/platform';
import { batchesOf, lazyRecords, type NewRecord } from '@milena/record-batch';
import { openStoredRecords, type Partition } from '@milena/replica-manager';
import type { UndeliverableRecords } from '@milena/share-partitions';

/** Maximum dead-letter records per batch when keys and values are not copied. */
const LETTERS_MAX = 1_000;
/** Bytes read from the log at a time to copy keys and values. At least one batch is always read. */
const READ_BYTES = 256 * 1024;

/** The group and partition that dead-letter records come from. */
export interface DeadLetterSource {
  readonly groupId: string;
  readonly partition: Partition;
  /** Whether to copy the original key and value. The headers always identify the original record. */
  readonly copies: () => boolean;
  readonly compressor: Compressor;
  /** Aborts when this broker stops serving the share partition. */
  readonly closed: AbortSignal;
  /** Called when records are corrupt or deleted. Their dead-letter records then have only the headers. */
  readonly onUnreadable: (problem: string) => void;
  /** Called when a disk or the object store fails a read. The read is repeated after the promise resolves. */
  readonly onStorageError: (problem: string) => Promise<void>;
}

type Contents = Pick<NewRecord, 'key' | 'value'>;

const NOTHING: Contents = { key: null, value: null };

/** Yields the dead-letter records for an offset range in bounded batches, in Kafka's format. Stops early on `closed`. */
export async function* deadLetterRecords(
  source: DeadLetterSource,
  givenUp: UndeliverableRecords,
): AsyncGenerator<readonly NewRecord[]> {
  let next = givenUp.firstOffset;
  while (next <= givenUp.lastOffset && !source.closed.aborted) {
    const { contents, upTo } = (await readContents(source, { from: next, last: givenUp.lastOffset })) ?? {
      upTo: next + LETTERS_MAX,
    };
    const end = Math.min(upTo, givenUp.lastOffset + 1);
    const letters: NewRecord[] = [];
    for (; next < end; next += 1)
      letters.push({ ...(contents?.get(next) ?? NOTHING), headers: headers(source, givenUp, next) });
    if (letters.length > 0) yield letters;
  }
}

function headers(
  { groupId, partition }: DeadLetterSource,
  { deliveryCount, isRejected }: UndeliverableRecords,
  offset: number,
) {
  const { topicPartition } = partition;
  const details = {
    topic: topicPartition.topic,
    partition: topicPartition.partition,
    offset,
    group: groupId,
    'delivery.count': deliveryCount,
    message: isRejected ? 'Offset rejected by client.' : 'Offset delivery count exceeded the threshold.',
  };
  return Object.entries(details).map(([name, value]) => ({
    key: `__dlq.errors.${name}`,
    value: Buffer.from(String(value)),
  }));
}

interface ReadContents {
  readonly contents?: ReadonlyMap<number, Contents>;
  /** The offset after the last one read. */
  readonly upTo: number;
}

/** The offsets whose keys and values are needed; `last` is inclusive. */
interface Wanted {
  readonly from: number;
  readonly last: number;
}

/** Reads keys and values from an offset on. Returns undefined if copying is disabled or the log is unreadable there. */
async function readContents(source: DeadLetterSource, wanted: Wanted): Promise<ReadContents | undefined> {
  if (!source.copies()) return undefined;
  try {
    return await readBatches(source, wanted);
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    source.onUnreadable(error.message);
    return undefined;
  }
}

async function readBatches(
  { partition, compressor, onUnreadable, onStorageError }: DeadLetterSource,
  { from, last }: Wanted,
): Promise<ReadContents | undefined> {
  const { logStartOffset } = partition.log;
  if (from < logStartOffset) {
    onUnreadable(`the records before offset ${logStartOffset} were deleted`);
    return { upTo: Math.min(logStartOffset, from + LETTERS_MAX) };
  }
  const contents = new Map<number, Contents>();
  const range = { from: from as Offset, upTo: partition.log.logEndOffset, maxBytes: READ_BYTES, minOneBatch: true };
  const read = await awaitFetch(partition.log.fetch(range));
  if (!read.ok && read.error.code === 'KAFKA_STORAGE_ERROR') {
    await onStorageError(read.error.message);
    return { upTo: from };
  }
  if (!read.ok) onUnreadable(read.error.message);
  const batches = read.ok ? [...batchesOf(read.value.records)] : [];
  for (const { bytes, header } of batches) {
    const opened = await openStoredRecords({ header, bytes }, compressor);
    if (!opened.ok) {
      onUnreadable(opened.error.message);
      continue;
    }
    // A small compressed batch can have millions of records or headers, whose objects would exhaust the heap.
    for (const { offset, key, value } of lazyRecords(header, opened.value)) {
      if (offset >= from && offset <= last) contents.set(offset, { key, value });
      if (offset >= last) return { contents, upTo: header.nextOffset };
    }
  }
  const newest = batches.at(-1);
  return newest && { contents, upTo: newest.header.nextOffset };
}
