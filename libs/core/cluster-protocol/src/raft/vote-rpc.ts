import { RaftService } from '@milena/proto/raft/raft';
import type { VoteRequest, VoteResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import { responseHeaderFromWire, responseHeaderToWire, replicaKeyFromWire, replicaKeyToWire } from './raft-wire-values';
import { naturalFromWire, offsetFromWire } from '../wire-values';

/** Vote, with pre-vote (KIP-595, KIP-996). */
export const voteRpc = defineRaftRpc(
  RaftService.method.vote,
  {
    toWire: (request: VoteRequest) => ({
      clusterId: request.clusterId,
      voter: replicaKeyToWire(request.voter),
      epoch: request.epoch,
      candidate: replicaKeyToWire(request.candidate),
      lastEpoch: request.lastEpoch,
      lastOffset: BigInt(request.lastOffset),
      preVote: request.preVote,
    }),
    fromWire: (message): VoteRequest => ({
      type: 'vote',
      clusterId: message.clusterId,
      voter: replicaKeyFromWire(message.voter),
      epoch: naturalFromWire(message.epoch, 'epoch'),
      candidate: replicaKeyFromWire(message.candidate),
      lastEpoch: naturalFromWire(message.lastEpoch, 'epoch'),
      lastOffset: offsetFromWire(message.lastOffset),
      preVote: message.preVote,
    }),
  },
  {
    toWire: (response: VoteResponse) => ({ ...responseHeaderToWire(response), voteGranted: response.voteGranted }),
    fromWire: (message): VoteResponse => ({
      type: 'vote',
      ...responseHeaderFromWire(message),
      voteGranted: message.voteGranted,
    }),
  },
);
