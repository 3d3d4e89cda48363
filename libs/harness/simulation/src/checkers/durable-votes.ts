import { voteRpc } from '@milena/cluster-protocol';
import type { ServiceHost } from '@milena/platform';
import type { QuorumState } from '@milena/raft';
import { watchUnary } from '../watch-unary';
import type { World } from '../world';

/** A vote that another node has seen. */
interface KnownVote {
  readonly epoch: number;
  readonly candidateId: number;
  /** Directory id of a candidate that voted for itself; undefined for a vote granted to another node. */
  readonly directoryId?: string | undefined;
}

/**
 * Checks R2: a vote is durable before the Vote response is sent, and a candidate's own vote before its Vote requests.
 * At each restart, the node's last visible vote is compared with its quorum-state file: the epoch must not be lower,
 * and the vote of that epoch must be unchanged.
 */
export class DurableVotes {
  /** The last vote of each node. */
  readonly #known = new Map<number, KnownVote>();

  constructor(private readonly world: World) {}

  /** Wraps the service host of a node to record Vote requests and responses. */
  watch(nodeId: number, host: ServiceHost): ServiceHost {
    return watchUnary(host, voteRpc.method, {
      onRequest: (request) => this.#onVoteRequest(request),
      onResponse: (request, response) => this.#onVoteResponse(nodeId, request, response),
    });
  }

  /** Checks the quorum-state with which a node starts against its last visible vote. */
  starts(
    nodeId: number,
    directoryId: string,
    { leaderEpoch, votedId }: Pick<QuorumState, 'leaderEpoch' | 'votedId'>,
  ): void {
    const known = this.#known.get(nodeId);
    if (known === undefined || leaderEpoch > known.epoch) return;
    if (leaderEpoch === known.epoch && votedId === known.candidateId) return;
    // A request that was in flight when the disk was replaced does not bind the new voter.
    if (known.directoryId !== undefined && known.directoryId !== directoryId) return;
    const { epoch, candidateId } = known;
    const found = `it starts in epoch ${leaderEpoch} with a vote for ${votedId}`;
    this.world.report('R2 durable vote', `controller ${nodeId} voted for ${candidateId} in epoch ${epoch}; ${found}`);
  }

  /** Forgets the vote of a node whose disk was replaced, which makes it a different voter. */
  forget(nodeId: number): void {
    this.#known.delete(nodeId);
  }

  /** Records a Vote request, which implies that the candidate has voted for itself. */
  #onVoteRequest(request: Uint8Array): void {
    const { preVote, epoch, candidate } = voteRpc.decodeRequest(request);
    if (preVote || (this.#known.get(candidate.id)?.epoch ?? -1) >= epoch) return;
    this.#known.set(candidate.id, { epoch, candidateId: candidate.id, directoryId: candidate.directoryId });
  }

  #onVoteResponse(nodeId: number, request: Uint8Array, response: Uint8Array): void {
    const { preVote, epoch, candidate } = voteRpc.decodeRequest(request);
    const { voteGranted } = voteRpc.decodeResponse(response);
    if (voteGranted && !preVote) this.#known.set(nodeId, { epoch, candidateId: candidate.id });
  }
}
