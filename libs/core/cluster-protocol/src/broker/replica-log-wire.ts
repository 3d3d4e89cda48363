import type { Offset, TopicPartition } from '@milena/model';
import type { WireReplicaLog } from '@milena/proto';
import { naturalOrNoneFromWire, offsetFromWire } from '../wire-values';
import { partitionFromWire, partitionToWire } from './partition-key';

/** The offsets, size and leadership of one replica's log, as its broker reports them. */
export interface ReplicaLogState {
  readonly topicPartition: TopicPartition;
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  /** The high watermark known to this replica. */
  readonly highWatermark: Offset;
  readonly sizeInBytes: number;
  readonly isLeader: boolean;
  /** Leader epoch of the last record; -1 if the log is empty. Undefined if the broker's version does not report it. */
  readonly lastEpoch?: number;
  /** The last leader epochs that have records in the log, newest first. The controller compares logs by them (decision 35). */
  readonly epochStarts?: readonly { readonly epoch: number; readonly startOffset: Offset }[];
}

/** Converts a ReplicaLogState to message fields. */
export function replicaLogToWire(state: ReplicaLogState) {
  return {
    partition: partitionToWire(state.topicPartition),
    logStartOffset: BigInt(state.logStartOffset),
    logEndOffset: BigInt(state.logEndOffset),
    highWatermark: BigInt(state.highWatermark),
    sizeBytes: BigInt(state.sizeInBytes),
    isLeader: state.isLeader,
    ...(state.lastEpoch === undefined ? {} : { lastEpoch: state.lastEpoch }),
    epochStarts: (state.epochStarts ?? []).map(({ epoch, startOffset }) => ({
      epoch,
      startOffset: BigInt(startOffset),
    })),
  };
}

export function replicaLogFromWire(message: WireReplicaLog): ReplicaLogState {
  const epochStarts = message.epochStarts.map(({ epoch, startOffset }) => ({
    epoch,
    startOffset: offsetFromWire(startOffset),
  }));
  return {
    topicPartition: partitionFromWire(message.partition),
    logStartOffset: offsetFromWire(message.logStartOffset),
    logEndOffset: offsetFromWire(message.logEndOffset),
    highWatermark: offsetFromWire(message.highWatermark),
    sizeInBytes: offsetFromWire(message.sizeBytes),
    isLeader: message.isLeader,
    ...(message.lastEpoch === undefined ? {} : { lastEpoch: naturalOrNoneFromWire(message.lastEpoch, 'epoch') }),
    ...(epochStarts.length === 0 ? {} : { epochStarts }),
  };
}
