import type { Offset, OffsetAndEpoch } from '@milena/model';
import { HistoryService } from '@milena/proto/raft/history';
import { defineRpc } from '../rpc';
import { offsetFromWire } from '../wire-values';
import { snapshotIdFromWire, snapshotIdToWire } from './snapshot-id-wire';

/** The part of the metadata log that a controller retains and knows to be committed. */
export interface RetainedHistory {
  readonly startOffset: Offset;
  /** The high watermark. */
  readonly endOffset: Offset;
  readonly sizeInBytes: number;
  /** The snapshots that the log continues, oldest first. */
  readonly snapshots: readonly OffsetAndEpoch[];
  /** Offset of the first record written at or after the requested time; `endOffset` if there is none. */
  readonly offsetAtTime: Offset;
}

/** Describes the retained metadata log of a controller, and looks up a time in ms since the Unix epoch. */
export const describeHistoryRpc = defineRpc(
  HistoryService.method.describeHistory,
  {
    toWire: (timeMs: number | undefined) => (timeMs === undefined ? {} : { timestampMs: BigInt(timeMs) }),
    fromWire: ({ timestampMs }): number | undefined =>
      timestampMs === undefined ? undefined : offsetFromWire(timestampMs),
  },
  {
    toWire: (history: RetainedHistory) => ({
      startOffset: BigInt(history.startOffset),
      endOffset: BigInt(history.endOffset),
      sizeBytes: BigInt(history.sizeInBytes),
      snapshots: history.snapshots.map(snapshotIdToWire),
      offsetAtTime: BigInt(history.offsetAtTime),
    }),
    fromWire: (message): RetainedHistory => ({
      startOffset: offsetFromWire(message.startOffset),
      endOffset: offsetFromWire(message.endOffset),
      sizeInBytes: Number(message.sizeBytes),
      snapshots: message.snapshots.map(snapshotIdFromWire),
      offsetAtTime: offsetFromWire(message.offsetAtTime),
    }),
  },
);

/** Reads committed batches of a controller's metadata log, from the one that contains an offset. */
export const readHistoryRpc = defineRpc(
  HistoryService.method.readHistory,
  {
    toWire: (from: Offset) => ({ offset: BigInt(from) }),
    fromWire: (message): Offset => offsetFromWire(message.offset),
  },
  {
    toWire: (batches: Uint8Array) => ({ batches }),
    fromWire: ({ batches }): Uint8Array => batches,
  },
);

interface SnapshotPosition {
  readonly id: OffsetAndEpoch;
  readonly position: number;
}

interface SnapshotChunk {
  readonly chunk: Uint8Array;
  readonly nodeId: number;
}

/** Reads a part of a controller's snapshot file. The chunk is empty at the end of the file. */
export const readHistorySnapshotRpc = defineRpc(
  HistoryService.method.readHistorySnapshot,
  {
    toWire: ({ id, position }: SnapshotPosition) => ({ id: snapshotIdToWire(id), position: BigInt(position) }),
    fromWire: ({ id, position }): SnapshotPosition => ({
      id: snapshotIdFromWire(id),
      position: offsetFromWire(position),
    }),
  },
  {
    toWire: (read: SnapshotChunk) => read,
    fromWire: ({ chunk, nodeId }): SnapshotChunk => ({ chunk, nodeId }),
  },
);
