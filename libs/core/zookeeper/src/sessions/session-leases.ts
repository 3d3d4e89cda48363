import type { ZnodesImage, ZookeeperSession } from '@milena/metadata';
import type { AttachedSession, RenewedSession } from '../writes/write-requests';

/** How long the life of a session without a sign of life may exceed its timeout: looks are that far apart. */
export const LEASE_STEP_MS = 100;

interface Lease {
  deadlineMs: number;
  /** The look at which the deadline is held against the time. */
  step: number;
}

/**
 * How long the sessions of ZooKeeper clients live without a further sign of life, as the active controller knows it. A plain
 * value holder without a clock; every call brings the time. Signs of life only move deadlines: a session is looked at when the
 * deadline it had is over, once per timeout, however often it is renewed and however many there are.
 */
export class SessionLeases {
  readonly #leases = new Map<number, Lease>();
  /** Ids of the sessions to be looked at, by step; an id that was filed anew since counts where its lease says. */
  readonly #steps = new Map<number, number[]>();
  /** Everything before it was looked at. */
  #nextStep = 0;

  /** When somebody may have been silent for too long; undefined while there is nobody. */
  get nextLookMs(): number | undefined {
    return this.#leases.size === 0 ? undefined : this.#nextStep * LEASE_STEP_MS;
  }

  /** Gives every session a full timeout: a controller that becomes active has heard from nobody. */
  restart(znodes: ZnodesImage, nowMs: number): void {
    this.#leases.clear();
    this.#steps.clear();
    this.#nextStep = stepAt(nowMs);
    for (const session of znodes.sessions()) this.extend(session, nowMs);
  }

  /** Gives a session a full timeout from now on: it began, another connection took it up, or its client is alive. */
  extend({ id, timeoutMs }: Pick<ZookeeperSession, 'id' | 'timeoutMs'>, nowMs: number): void {
    const deadlineMs = nowMs + timeoutMs;
    const lease = this.#leases.get(id);
    if (lease !== undefined && lease.step <= stepAt(deadlineMs)) lease.deadlineMs = deadlineMs;
    else this.#file(id, deadlineMs);
  }

  /**
   * Restarts each session's timeout at `idleMs` before now. Never shortens a lease, because a shim may rely on one that this
   * controller or its predecessor confirmed. Returns the sessions that have ended or moved to another connection.
   */
  renew(znodes: ZnodesImage, sessions: readonly RenewedSession[], nowMs: number): readonly AttachedSession[] {
    const lost: AttachedSession[] = [];
    for (const { sessionId, attachment, idleMs = 0 } of sessions) {
      const session = znodes.session(sessionId);
      const deadlineMs = this.#leases.get(sessionId)?.deadlineMs ?? -Infinity;
      if (session?.attachment !== attachment) lost.push({ sessionId, attachment });
      else if (nowMs - idleMs + session.timeoutMs > deadlineMs) this.extend(session, nowMs - idleMs);
    }
    return lost;
  }

  /** Up to `countMax` sessions whose time is over. They are given again until the image no longer has them. */
  silent(znodes: ZnodesImage, nowMs: number, countMax: number): readonly AttachedSession[] {
    const silent: AttachedSession[] = [];
    for (; this.#nextStep * LEASE_STEP_MS <= nowMs; this.#nextStep++) {
      const ids = this.#steps.get(this.#nextStep) ?? [];
      while (ids.length > 0 && silent.length < countMax) {
        const session = this.#look(ids.pop() ?? 0, znodes, nowMs);
        if (session !== undefined) silent.push({ sessionId: session.id, attachment: session.attachment });
      }
      if (ids.length > 0) return silent;
      this.#steps.delete(this.#nextStep);
    }
    return silent;
  }

  /** The session if its time is over. */
  #look(id: number, znodes: ZnodesImage, nowMs: number): ZookeeperSession | undefined {
    const lease = this.#leases.get(id);
    if (lease?.step !== this.#nextStep) return undefined;
    const session = znodes.session(id);
    if (session === undefined) this.#leases.delete(id);
    else this.#file(id, lease.deadlineMs, stepAt(nowMs) + 1);
    return lease.deadlineMs <= nowMs ? session : undefined;
  }

  #file(id: number, deadlineMs: number, stepMin = this.#nextStep): void {
    const step = Math.max(stepAt(deadlineMs), stepMin);
    this.#leases.set(id, { deadlineMs, step });
    const ids = this.#steps.get(step);
    if (ids === undefined) this.#steps.set(step, [id]);
    else ids.push(id);
  }
}

/** The first look at or after a time. */
function stepAt(timeMs: number): number {
  return Math.ceil(timeMs / LEASE_STEP_MS);
}
