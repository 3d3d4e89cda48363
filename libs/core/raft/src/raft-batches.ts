import type { Offset } from '@milena/model';
import type { VoterSet } from './voters/voter-set';

/** A control record that Raft itself writes to the metadata log, as opposed to the controller's metadata records. */
export type ControlRecord =
  | {
      readonly type: 'leaderChange';
      readonly leaderId: number;
      readonly voterIds: readonly number[];
      readonly grantingVoterIds: readonly number[];
    }
  | { readonly type: 'kraftVersion'; readonly version: number }
  | { readonly type: 'voters'; readonly voters: VoterSet }
  | { readonly type: 'other' };

/** One fetched or stored record batch. The header is parsed eagerly, control records on demand. */
export interface RaftBatch {
  readonly bytes: Uint8Array;
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  /** The partition leader epoch the batch was appended in. */
  readonly epoch: number;
  /** Whether the batch's CRC is valid. */
  isIntact(): boolean;
  /** Decodes the control records with their offsets; empty for a data batch. Throws MalformedInput. */
  controlRecords(): readonly { readonly offset: Offset; readonly record: ControlRecord }[];
}

/** The record batch codec that the Raft state machine needs. */
export interface RaftBatches {
  /** Iterates over the batches in `records`. Throws MalformedInput unless the bytes are complete batches. */
  read(records: Uint8Array): Iterable<RaftBatch>;
  /** Encodes the records as one control batch with the given base offset and epoch. */
  encodeControl(batch: {
    readonly baseOffset: Offset;
    readonly epoch: number;
    readonly records: readonly ControlRecord[];
  }): Uint8Array;
}
