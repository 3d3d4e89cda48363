import { type ByteReader, type ByteWriter, MalformedInput } from '@milena/bytes';
import { offset, type OffsetAndEpoch } from '@milena/model';
import { skipTaggedFields, writeNoTaggedFields } from './flexible-fields';

/** A run of `milena quorum recover` (decision 24), in the first batch of every later snapshot. Kafka has no such record. */
export interface QuorumRecoveryRecord {
  readonly type: 'quorum-recovery';
  /** The first epoch of the recovered quorum. */
  readonly epoch: number;
  /** End offset and last epoch of the log from which the quorum was recovered. */
  readonly sourceEnd: OffsetAndEpoch;
}

/** Writes the value of a quorum recovery record, version 0. */
export function writeQuorumRecovery(writer: ByteWriter, { epoch, sourceEnd }: QuorumRecoveryRecord): void {
  writer.int16(0);
  writer.int32(epoch);
  writer.int64(sourceEnd.offset);
  writer.int32(sourceEnd.epoch);
  writeNoTaggedFields(writer);
}

/** Reads the value of a quorum recovery record. */
export function readQuorumRecovery(reader: ByteReader): QuorumRecoveryRecord {
  const version = reader.int16();
  if (version !== 0) throw new MalformedInput(`unsupported QuorumRecoveryRecord version ${version}`);
  const epoch = reader.int32();
  const endOffset = reader.int64();
  if (endOffset < 0) throw new MalformedInput(`a QuorumRecoveryRecord has the negative end offset ${endOffset}`);
  const sourceEnd = { offset: offset(endOffset), epoch: reader.int32() };
  skipTaggedFields(reader);
  return { type: 'quorum-recovery', epoch, sourceEnd };
}
