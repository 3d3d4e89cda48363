import { MalformedInput } from '@milena/bytes';
import { isSafeLong } from '@milena/model';
import { RaftService } from '@milena/proto/raft/raft';
import type { FetchSnapshotRequest, FetchSnapshotResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import { responseHeaderFromWire, responseHeaderToWire, replicaKeyFromWire, replicaKeyToWire } from './raft-wire-values';
import { snapshotIdFromWire, snapshotIdToWire } from './snapshot-id-wire';
import { naturalFromWire } from '../wire-values';

function bytesFromWire(value: bigint, what: string): number {
  if (value < 0n || !isSafeLong(value)) throw new MalformedInput(`${what} ${value}`);
  return Number(value);
}

/** FetchSnapshot of the metadata log (KIP-630). Each call returns one chunk. */
export const fetchSnapshotRpc = defineRaftRpc(
  RaftService.method.fetchSnapshot,
  {
    toWire: (request: FetchSnapshotRequest) => ({
      clusterId: request.clusterId,
      replica: replicaKeyToWire(request.replica),
      epoch: request.epoch,
      snapshotId: snapshotIdToWire(request.snapshotId),
      position: BigInt(request.position),
      maxBytes: request.maxBytes,
    }),
    fromWire: (message): FetchSnapshotRequest => ({
      type: 'fetchSnapshot',
      clusterId: message.clusterId,
      replica: replicaKeyFromWire(message.replica),
      epoch: naturalFromWire(message.epoch, 'epoch'),
      snapshotId: snapshotIdFromWire(message.snapshotId),
      position: bytesFromWire(message.position, 'position'),
      maxBytes: naturalFromWire(message.maxBytes, 'max bytes'),
    }),
  },
  {
    toWire: (response: FetchSnapshotResponse) => ({
      ...responseHeaderToWire(response),
      snapshotId: snapshotIdToWire(response.snapshotId),
      size: BigInt(response.size),
      position: BigInt(response.position),
      bytes: response.bytes as Uint8Array<ArrayBuffer>,
    }),
    fromWire: (message): FetchSnapshotResponse => ({
      type: 'fetchSnapshot',
      ...responseHeaderFromWire(message),
      snapshotId: snapshotIdFromWire(message.snapshotId),
      size: bytesFromWire(message.size, 'size'),
      position: bytesFromWire(message.position, 'position'),
      bytes: message.bytes,
    }),
  },
);
