import type { BatchView } from '@milena/record-batch';
import { decodeControlRecord, decodeRecords } from '@milena/record-batch';
import type { CommittedBatch, CommittedLeaderChange } from '../metadata-log';
import { originOf } from './origin-headers';

/** Decodes a data batch of the metadata log for listeners. Throws MalformedInput. */
export function committedBatch({ header, bytes }: BatchView): CommittedBatch {
  const records = decodeRecords(bytes);
  return {
    baseOffset: header.baseOffset,
    lastOffset: header.lastOffset,
    epoch: header.partitionLeaderEpoch,
    timestamp: header.maxTimestamp,
    records: records.map(({ value }) => value ?? Buffer.alloc(0)),
    ...originOf(records[0]?.headers ?? []),
  };
}

/** Decodes the leader change in a control batch, if it has one. Throws MalformedInput if the batch is corrupt. */
export function committedLeaderChange({ header, bytes }: BatchView): CommittedLeaderChange | undefined {
  const change = decodeRecords(bytes)
    .map(decodeControlRecord)
    .find(({ type }) => type === 'leader-change');
  if (change?.type !== 'leader-change') return undefined;
  return {
    leaderId: change.leaderId,
    epoch: header.partitionLeaderEpoch,
    offset: header.lastOffset,
    timestamp: header.maxTimestamp,
  };
}
