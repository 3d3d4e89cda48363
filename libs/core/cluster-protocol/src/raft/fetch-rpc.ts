import { MalformedInput } from '@milena/bytes';
import { isSafeLong } from '@milena/model';
import { RaftService, type EpochEndOffset as RaftEpochEndOffset } from '@milena/proto/raft/raft';
import type { DivergingEpoch, FetchRequest, FetchResponse } from '@milena/raft';
import { fetchTracesFromWire, fetchTracesToWire, type FetchTraces } from './fetch-trace';
import { defineRaftRpc } from './define-raft-rpc';
import {
  endpointFromWire,
  endpointToWire,
  responseHeaderFromWire,
  responseHeaderToWire,
  highWatermarkFromWire,
  optionalOffsetToWire,
  replicaKeyFromWire,
  replicaKeyToWire,
  softwareVersionFromWire,
} from './raft-wire-values';
import { snapshotIdFromWire, snapshotIdToWire } from './snapshot-id-wire';
import { logIdFromWire, naturalFromWire, offsetFromWire } from '../wire-values';

function divergingEpochFromWire(message: RaftEpochEndOffset | undefined): { divergingEpoch?: DivergingEpoch } {
  if (message === undefined) return {};
  return {
    divergingEpoch: { epoch: naturalFromWire(message.epoch, 'epoch'), endOffset: offsetFromWire(message.endOffset) },
  };
}

function unflushedEndFromWire(message: RaftEpochEndOffset | undefined): Pick<FetchRequest, 'unflushedEnd'> {
  if (message === undefined) return {};
  return {
    unflushedEnd: { offset: offsetFromWire(message.endOffset), epoch: naturalFromWire(message.epoch, 'epoch') },
  };
}

function readRoundFromWire(value: bigint): { readRound?: number } {
  if (value < 0n || !isSafeLong(value)) throw new MalformedInput(`invalid read round ${value}`);
  return value === 0n ? {} : { readRound: Number(value) };
}

/** Fetch of the metadata log (KIP-595). Requests and responses alternate on one stream, in order. */
export const raftFetchRpc = defineRaftRpc(
  RaftService.method.fetch,
  {
    toWire: (request: FetchRequest & FetchTraces) => ({
      clusterId: request.clusterId,
      replica: replicaKeyToWire(request.replica),
      epoch: request.epoch,
      fetchOffset: BigInt(request.fetchOffset),
      lastFetchedEpoch: request.lastFetchedEpoch,
      maxWaitMs: request.maxWaitMs,
      highWatermark: optionalOffsetToWire(request.highWatermark),
      readRound: BigInt(request.readRound ?? 0),
      softwareVersion: request.softwareVersion ?? '',
      ...(request.endpoint && { endpoint: endpointToWire(request.replica.id, request.endpoint) }),
      ...(request.unflushedEnd && {
        unflushedEnd: { epoch: request.unflushedEnd.epoch, endOffset: BigInt(request.unflushedEnd.offset) },
      }),
      traces: fetchTracesToWire(request),
    }),
    fromWire(message): FetchRequest & FetchTraces {
      if (message.maxWaitMs < 0) throw new MalformedInput(`invalid max wait of ${message.maxWaitMs} ms`);
      return {
        type: 'fetch',
        clusterId: message.clusterId,
        replica: replicaKeyFromWire(message.replica),
        epoch: naturalFromWire(message.epoch, 'epoch'),
        fetchOffset: offsetFromWire(message.fetchOffset),
        lastFetchedEpoch: naturalFromWire(message.lastFetchedEpoch, 'epoch'),
        maxWaitMs: message.maxWaitMs,
        ...highWatermarkFromWire(message.highWatermark),
        ...readRoundFromWire(message.readRound),
        ...softwareVersionFromWire(message.softwareVersion),
        ...(message.endpoint && { endpoint: endpointFromWire(message.endpoint) }),
        ...unflushedEndFromWire(message.unflushedEnd),
        ...fetchTracesFromWire(message.traces),
      };
    },
  },
  {
    toWire: (response: FetchResponse & FetchTraces) => ({
      ...responseHeaderToWire(response),
      highWatermark: optionalOffsetToWire(response.highWatermark),
      logStartOffset: BigInt(response.logStartOffset),
      ...(response.divergingEpoch === undefined
        ? {}
        : {
            divergingEpoch: {
              epoch: response.divergingEpoch.epoch,
              endOffset: BigInt(response.divergingEpoch.endOffset),
            },
          }),
      ...(response.snapshotId === undefined ? {} : { snapshotId: snapshotIdToWire(response.snapshotId) }),
      readRound: BigInt(response.readRound ?? 0),
      logId: BigInt(response.logId ?? 0),
      records: response.records as Uint8Array<ArrayBuffer>,
      traces: fetchTracesToWire(response),
    }),
    fromWire: (message): FetchResponse & FetchTraces => ({
      type: 'fetch',
      ...responseHeaderFromWire(message),
      ...highWatermarkFromWire(message.highWatermark),
      logStartOffset: offsetFromWire(message.logStartOffset),
      ...divergingEpochFromWire(message.divergingEpoch),
      ...(message.snapshotId === undefined ? {} : { snapshotId: snapshotIdFromWire(message.snapshotId) }),
      ...readRoundFromWire(message.readRound),
      ...logIdFromWire(message.logId),
      records: message.records,
      ...fetchTracesFromWire(message.traces),
    }),
  },
);
