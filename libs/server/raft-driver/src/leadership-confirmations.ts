import { failure, success, type Result } from '@milena/model';
import type { OutgoingResponse } from '@milena/raft';

/** The ReadIndex requests that this node has passed to its own state machine. See MetadataLog.confirmLeadership. */
export class LeadershipConfirmations {
  readonly #pending = new Map<number, (outcome: Result<void>) => void>();
  /** Negative, because the requests of peers have positive ids. */
  #nextRequestId = -1;

  /** Calls `request` with a new request id, and resolves when that request has its response. */
  begin(request: (requestId: number) => void): Promise<Result<void>> {
    return new Promise((resolve) => {
      const requestId = this.#nextRequestId--;
      this.#pending.set(requestId, resolve);
      request(requestId);
    });
  }

  /** Completes the confirmation that a response belongs to. Returns false if the response is for a peer. */
  complete({ requestId, response: { error } }: OutgoingResponse): boolean {
    const resolve = this.#pending.get(requestId);
    if (resolve === undefined) return false;
    this.#pending.delete(requestId);
    if (error === 'NONE') resolve(success(undefined));
    else resolve(failure(error === 'NOT_LEADER_OR_FOLLOWER' ? 'NOT_CONTROLLER' : error, UNCONFIRMED));
    return true;
  }

  /** Fails all pending confirmations. */
  close(): void {
    for (const resolve of this.#pending.values()) resolve(failure('NOT_CONTROLLER', 'this node is stopping'));
    this.#pending.clear();
  }
}

const UNCONFIRMED = 'failed to confirm the leadership of this node with a majority of the voters';
