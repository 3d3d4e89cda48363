import type { ErrorName } from '@milena/model';

/**
 * A member of a proposed ISR, with the broker epoch of its last fetch. The epoch is -1 for the leader itself, whose
 * epoch is checked on the request, and for a follower that has not fetched.
 */
export interface ProposedMember {
  readonly brokerId: number;
  readonly brokerEpoch: number;
}

/** An ISR change that the leader requests from the controller (AlterPartition, KIP-497). */
export interface IsrProposal {
  /** `resign`: another member of `newIsr` is to become the leader. */
  readonly kind: 'expand' | 'shrink' | 'resign';
  readonly leaderEpoch: number;
  /** The partition epoch that the change is based on. The controller rejects the change if its own is newer. */
  readonly partitionEpoch: number;
  readonly newIsr: readonly ProposedMember[];
}

/** The ISR and epochs of a partition as committed by the controller. */
export interface IsrDecision {
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly partitionEpoch: number;
}

/** What to do after a failed AlterPartition request: retry it, or stop and let the metadata log show the outcome. */
export type AfterFailure = 'retry' | 'done';

/**
 * The ISR state of a partition on its leader: the ISR that the controller committed, plus at most one pending proposal.
 * `maximal` is the set of replicas that must have every acknowledged record, whatever the proposal's outcome: it
 * already includes a replica being added, and still includes one being removed (KIP-497).
 */
export class IsrState {
  #committed: readonly number[];
  #partitionEpoch: number;
  #pending: IsrProposal | undefined;
  #maximal: readonly number[];

  constructor(
    readonly leaderEpoch: number,
    isr: readonly number[],
    partitionEpoch: number,
  ) {
    this.#committed = isr;
    this.#maximal = isr;
    this.#partitionEpoch = partitionEpoch;
  }

  get committed(): readonly number[] {
    return this.#committed;
  }

  get maximal(): readonly number[] {
    return this.#maximal;
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch;
  }

  /** The proposal that is in flight, or whose outcome is unknown until the metadata log shows it. */
  get pending(): IsrProposal | undefined {
    return this.#pending;
  }

  /** Starts a proposal. Returns undefined if another one is pending. */
  propose(kind: IsrProposal['kind'], newIsr: readonly ProposedMember[]): IsrProposal | undefined {
    if (this.#pending !== undefined) return undefined;
    const { leaderEpoch, partitionEpoch } = this;
    this.#pending = { kind, leaderEpoch, partitionEpoch, newIsr };
    if (kind === 'expand') this.#maximal = newIsr.map(({ brokerId }) => brokerId);
    return this.#pending;
  }

  /**
   * Applies an ISR from the metadata log or from the controller. Returns false if it is stale or of another leader
   * epoch.
   */
  commit(decision: IsrDecision): boolean {
    if (decision.leaderEpoch !== this.leaderEpoch || decision.partitionEpoch <= this.#partitionEpoch) return false;
    this.#partitionEpoch = decision.partitionEpoch;
    this.#settle(decision.isr);
    return true;
  }

  /**
   * Handles a successful AlterPartition response. A stale response is ignored. A response with an unchanged partition
   * epoch still completes the proposal. Returns whether the state changed.
   */
  accepted(proposal: IsrProposal, decision: IsrDecision): boolean {
    if (this.commit(decision)) return true;
    const unchanged = decision.leaderEpoch === this.leaderEpoch && decision.partitionEpoch === this.#partitionEpoch;
    if (this.#pending !== proposal || !unchanged) return false;
    this.#settle(decision.isr);
    return true;
  }

  /**
   * Handles a rejected or lost AlterPartition request. Only OPERATION_NOT_ATTEMPTED and INELIGIBLE_REPLICA guarantee
   * that the proposal was not and will not be applied, so only they roll it back. After other errors the proposal still
   * counts in `maximal` until a newer partition epoch arrives.
   */
  failed(proposal: IsrProposal, error: ErrorName): AfterFailure {
    if (this.#pending !== proposal) return 'done';
    switch (error) {
      case 'OPERATION_NOT_ATTEMPTED':
      case 'INELIGIBLE_REPLICA':
        this.#settle(this.#committed);
        return 'done';
      case 'UNKNOWN_TOPIC_OR_PARTITION':
      case 'UNKNOWN_TOPIC_ID':
      case 'NEW_LEADER_ELECTED':
      case 'FENCED_LEADER_EPOCH':
      case 'INVALID_UPDATE_VERSION':
      case 'INVALID_REQUEST':
        return 'done';
      default:
        return 'retry';
    }
  }

  #settle(isr: readonly number[]): void {
    this.#committed = isr;
    this.#maximal = isr;
    this.#pending = undefined;
  }
}
