import { voteRpc } from '@milena/cluster-protocol';
import type { ServiceHost } from '@milena/platform';
import { voterName } from '../voters-in-log';
import { watchUnary } from '../watch-unary';
import type { World } from '../world';
import type { ReplicaOfVoters } from './voter-changes';

/** A controller's Raft role and vote. */
export interface RoleAndVote {
  role(): string;
  /** The node that the controller voted for in its current epoch; -1 for none. */
  votedId(): number;
}

/**
 * Checks R10. A leader is a voter according to its log, or was one before a removal that it does not know to be
 * committed. A majority of the voters in its log voted for it; other votes do not count. Only an election or a
 * resignation starts a new epoch.
 */
export class ElectionLegitimacy {
  /** The granted votes by epoch, as `voter>candidate`. */
  readonly #granted = new Map<number, Set<string>>();
  readonly #leaders = new Map<number, number>();
  #highestEpoch = 0;
  /** Highest epoch in which a candidate requested a vote, or persisted its vote for itself. */
  #candidateEpoch = 0;

  constructor(private readonly world: World) {}

  /** Wraps the service host of the voter `name` to record the votes that it grants. */
  watch(host: ServiceHost, name: () => string): ServiceHost {
    return watchUnary(host, voteRpc.method, {
      onRequest: (request) => this.#onVoteRequest(request),
      onResponse: (request, response) => this.#onVoteResponse(name(), request, response),
    });
  }

  /** Records that a controller led `epoch`, according to the state that it loaded at startup. */
  hasLed(voterId: number, epoch: number): void {
    this.#leaders.set(epoch, voterId);
  }

  /** Records that a controller was a candidate in `epoch`, as shown by a Vote request or by a persisted vote for itself. */
  wasCandidate(epoch: number): void {
    this.#candidateEpoch = Math.max(this.#candidateEpoch, epoch);
  }

  /**
   * Records the epochs of a quorum that ran on the same hosts before they were formatted again. Its requests may still
   * be in flight, and a controller adopts the epoch of a request.
   */
  succeeds(former: ElectionLegitimacy): void {
    this.wasCandidate(Math.max(former.#highestEpoch, former.#candidateEpoch));
  }

  /** Checks a controller that is seen as the leader of `epoch` for the first time. */
  leads(replica: ReplicaOfVoters, epoch: number, highWatermark: number): void {
    this.#leaders.set(epoch, replica.voterId);
    const { host, sets, voterId } = replica;
    const last = sets.at(-1);
    if (last === undefined) return this.#report(`${host} leads epoch ${epoch} without a voter set in its log`);
    const own = voterName(replica);
    const isUncommitted = last.offset >= highWatermark;
    const mayLead = sets.slice(isUncommitted ? -2 : -1).some(({ voters }) => voters.map(voterName).includes(own));
    if (!mayLead) this.#report(`${host} leads epoch ${epoch} but is not a voter`);
    const names = last.voters.map(voterName);
    const votes = names.filter((name) => name === own || this.#granted.get(epoch)?.has(`${name}>${voterId}`) === true);
    if (votes.length * 2 > names.length) return;
    this.#report(`${host} leads epoch ${epoch} with the votes of ${votes.join(', ') || 'none'} of ${names.join(', ')}`);
  }

  /**
   * Checks that a controller has a reason to be in `epoch`. Reads `standing` only if the epoch is the highest so far.
   */
  checkEpoch(epoch: number, { host, voterId }: Pick<ReplicaOfVoters, 'host' | 'voterId'>, standing: RoleAndVote): void {
    if (epoch <= this.#highestEpoch) return;
    this.#highestEpoch = epoch;
    // The leader of the previous epoch may have resigned; it never leads the same epoch twice.
    if (this.#leaders.get(epoch - 1) === voterId || this.#wasVotedFor(epoch - 1, voterId)) return;
    const found = standing.role();
    if (found === 'candidate' || found === 'leader' || epoch <= this.#candidateEpoch) return;
    // After a long pause a candidate may time out within the same event; only its vote for itself then shows that it
    // was a candidate.
    if ((found === 'prospective' || found === 'unattached') && standing.votedId() === voterId) return;
    this.#report(`${host} is ${found} in epoch ${epoch}, which had no candidate`);
  }

  /**
   * Whether the node received a vote in `epoch`. After a long disk stall a node may win and resign within one event,
   * and is never seen as leader.
   */
  #wasVotedFor(epoch: number, voterId: number): boolean {
    return [...(this.#granted.get(epoch) ?? [])].some((vote) => vote.endsWith(`>${voterId}`));
  }

  /** Records a Vote request. A candidate may crash right after its first request, before its role is observed. */
  #onVoteRequest(bytes: Uint8Array): void {
    const { preVote, epoch } = voteRpc.decodeRequest(bytes);
    if (!preVote) this.wasCandidate(epoch);
  }

  #onVoteResponse(voter: string, request: Uint8Array, response: Uint8Array): void {
    const { preVote, epoch, candidate } = voteRpc.decodeRequest(request);
    if (preVote || !voteRpc.decodeResponse(response).voteGranted) return;
    const granted = this.#granted.get(epoch) ?? new Set();
    this.#granted.set(epoch, granted);
    granted.add(`${voter}>${candidate.id}`);
  }

  #report(text: string): void {
    this.world.report('R10 only voters elect and lead', text);
  }
}
