import type { Offset, TopicPartition } from '@milena/model';
import type { WireReplicaLog } from '@milena/proto';
import { naturalOrNoneFromWire, offsetFromWire } from '../wire-values';
import { partitionFromWire, partitionToWire } from './partition-key';

/** The log of one replica as its broker has it. */
export interface ReplicaLogState {
  readonly topicPartition: TopicPartition;
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  /** As this replica knows it. */
  readonly highWatermark: Offset;
  readonly sizeInBytes: number;
  readonly isLeader: boolean;
  /** Epoch of the last record, -1 without one; undefined when the broker is too old to tell. */
  readonly lastEpoch?: number;
  /**
   * False when records may have gone down with the machine, and nothing was written since. Only older controllers read it:
   * during a rolling upgrade they would take a missing value as a reason for an unclean election.
   */
  readonly isWhole?: boolean;
  /** The last leader epochs that have records in the log, newest first. The controller compares logs by them (decision 35). */
  readonly epochStarts?: readonly { readonly epoch: number; readonly startOffset: Offset }[];
}

/** A replica's log as message fields. */
export function replicaLogToWire(state: ReplicaLogState) {
  return {
    partition: partitionToWire(state.topicPartition),
    logStartOffset: BigInt(state.logStartOffset),
    logEndOffset: BigInt(state.logEndOffset),
    highWatermark: BigInt(state.highWatermark),
    sizeBytes: BigInt(state.sizeInBytes),
    isLeader: state.isLeader,
    ...(state.lastEpoch === undefined ? {} : { lastEpoch: state.lastEpoch }),
    isWhole: state.isWhole ?? false,
    epochStarts: (state.epochStarts ?? []).map(({ epoch, startOffset }) => ({
      epoch,
      startOffset: BigInt(startOffset),
    })),
  };
}

/** The replica's log that a message tells of. */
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
    isWhole: message.isWhole,
    ...(epochStarts.length === 0 ? {} : { epochStarts }),
  };
}
