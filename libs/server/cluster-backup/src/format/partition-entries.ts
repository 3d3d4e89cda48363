import { ByteReader, ByteWriter, MalformedInput } from '@milena/bytes';
import { decodeMetadataRecord, encodeMetadataRecord } from '@milena/metadata';
import { isUuid, type Offset } from '@milena/model';
import type { BackupSegment, CompactedBackup, PartitionBackup } from '@milena/recovery-points';
import { readText, writeText } from '@milena/remote-log';
import { backupSegmentKey, parseBackupSegmentKey } from './point-keys';

/** Encodes the backup of a partition, for a recovery point and for UploadRecords. */
export function encodePartitionBackup(backup: PartitionBackup): Buffer {
  const { topicId, partition } = backup;
  const writer = new ByteWriter();
  writer.boolean(backup.kind === 'tiered');
  if (backup.kind === 'tiered') {
    writer.bytes(encodeMetadataRecord({ type: 'RemoteLogRecord', topicId, partitionId: partition, ...backup.state }));
    return writer.finish();
  }
  const { startOffset, endOffset, lastEpoch, fullUploadMs, compactedOffset } = backup;
  writeText(writer, topicId);
  for (const number of [partition, startOffset, endOffset, lastEpoch + 1, fullUploadMs, compactedOffset])
    writer.varlong(number);
  for (const segment of backup.segments) {
    writeText(writer, segment.name);
    for (const number of [segment.baseOffset, segment.endOffset, segment.batchBytes, segment.objectBytes])
      writer.varlong(number);
  }
  return writer.finish();
}

/** Decodes the result of `encodePartitionBackup`. Throws MalformedInput or UnsupportedMetadataRecord. */
export function decodePartitionBackup(bytes: Uint8Array): PartitionBackup {
  const reader = new ByteReader(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  if (!reader.boolean()) return readCompacted(reader);
  const record = decodeMetadataRecord(reader.bytes(reader.remaining));
  if (record.type !== 'RemoteLogRecord') throw new MalformedInput(`it has a ${record.type} in place of a remote log`);
  const { type: _type, topicId, partitionId: partition, ...state } = record;
  return { kind: 'tiered', topicId, partition, state };
}

function readCompacted(reader: ByteReader): CompactedBackup {
  const natural = (): Offset => {
    const number = reader.varlong();
    if (!Number.isSafeInteger(number) || number < 0) throw new MalformedInput('it has a number that is out of range');
    return number as Offset;
  };
  const id = { topicId: readText(reader), partition: natural() };
  const range = { startOffset: natural(), endOffset: natural() };
  const history = { lastEpoch: natural() - 1, fullUploadMs: natural(), compactedOffset: natural() };
  const segments: BackupSegment[] = [];
  while (reader.remaining > 0) {
    const name = readText(reader);
    const segment = {
      name,
      baseOffset: natural(),
      endOffset: natural(),
      batchBytes: natural(),
      objectBytes: natural(),
    };
    // A name becomes part of a key, so it must not be able to leave the partition's prefix.
    if (parseBackupSegmentKey(backupSegmentKey(id, name)) === undefined)
      throw new MalformedInput('it refers to an object whose name is not valid');
    const hasGap = segment.baseOffset > (segments.at(-1)?.endOffset ?? range.startOffset);
    if (hasGap) throw new MalformedInput('the segments of a partition have a gap');
    segments.push(segment);
  }
  if (!isUuid(id.topicId) || (segments.at(-1)?.endOffset ?? range.startOffset) !== range.endOffset)
    throw new MalformedInput('the segments of a partition do not reach its end');
  return { kind: 'compacted', ...id, ...range, ...history, segments };
}
