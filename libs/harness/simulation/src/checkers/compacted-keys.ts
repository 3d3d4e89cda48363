import { batchesOf, decodeRecords, readTransactionMarker } from '@milena/record-batch';

/** The latest committed record of a key. */
export interface CommittedRecord {
  readonly offset: number;
  readonly isTombstone: boolean;
  /** The offset and the leader epoch of what commits the record: its marker, or outside a transaction the record itself. */
  readonly commit: { readonly offset: number; readonly epoch: number };
}

/** The keys of a log, each with its latest committed record, or undefined if it has only open or aborted ones. */
export type CompactedKeys = ReadonlyMap<string, CommittedRecord | undefined>;

type PendingRecord = Omit<CommittedRecord, 'commit'>;

/** Returns the keys of the consecutive batches of a log. */
export function compactedKeys(batches: Buffer): CompactedKeys {
  const keys = new Map<string, CommittedRecord | undefined>();
  const pendingByProducer = new Map<number, Map<string, PendingRecord>>();
  for (const { header, bytes } of batchesOf(batches)) {
    const { producerId, isControl, isTransactional } = header;
    const pending =
      (isTransactional ? pendingByProducer.get(producerId) : undefined) ?? new Map<string, PendingRecord>();
    for (const { key, value, offset } of isControl ? [] : decodeRecords(bytes)) {
      const name = key?.toString('hex') ?? '';
      pending.set(name, { offset, isTombstone: value === null });
      keys.set(name, keys.get(name));
    }
    if (isControl) pendingByProducer.delete(producerId);
    else if (isTransactional) pendingByProducer.set(producerId, pending);
    const isCommit = isControl ? readTransactionMarker(bytes)?.outcome === 'commit' : !isTransactional;
    const commit = { offset: header.lastOffset, epoch: header.partitionLeaderEpoch };
    for (const [name, record] of isCommit ? pending : []) {
      if (record.offset > (keys.get(name)?.offset ?? -1)) keys.set(name, { ...record, commit });
    }
  }
  return keys;
}
