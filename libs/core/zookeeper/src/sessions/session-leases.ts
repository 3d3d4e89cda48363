import type { ZnodesImage, ZookeeperSession } from '@milena/metadata';
import type { AttachedSession, RenewedSession } from '../writes/write-requests';

/** Interval between expiry checks, and therefore the most by which a session can outlive its timeout. */
export const LEASE_STEP_MS = 100;

interface Lease {
  deadlineMs: number;
  /** The expiry check at which the deadline is next examined, in units of `LEASE_STEP_MS`. */
  step: number;
}

/**
 * The active controller's expiry deadlines for ZooKeeper client sessions. It has no clock: callers pass the time. A
 * renewal only moves the deadline, and a session is examined when its earlier deadline passes, so the cost is one check
 * per session per timeout, however often it is renewed.
 */
export class SessionLeases {
  readonly #leases = new Map<number, Lease>();
  /** Session ids to check, by step. An entry is stale, and ignored, if the session's lease names a different step. */
  readonly #steps = new Map<number, number[]>();
  /** The first step that has not been checked yet. */
  #nextStep = 0;

  /** Time of the next expiry check; undefined if there are no sessions. */
  get nextCheckMs(): number | undefined {
    return this.#leases.size === 0 ? undefined : this.#nextStep * LEASE_STEP_MS;
  }

  /** Gives every session a full timeout, because a newly active controller has received no heartbeats yet. */
  restart(znodes: ZnodesImage, nowMs: number): void {
    this.#leases.clear();
    this.#steps.clear();
    this.#nextStep = stepAt(nowMs);
    for (const session of znodes.sessions()) this.extend(session, nowMs);
  }

  /** Restarts a session's timeout from `nowMs`, when it is created, resumed on another connection or renewed. */
  extend({ id, timeoutMs }: Pick<ZookeeperSession, 'id' | 'timeoutMs'>, nowMs: number): void {
    const deadlineMs = nowMs + timeoutMs;
    const lease = this.#leases.get(id);
    if (lease !== undefined && lease.step <= stepAt(deadlineMs)) lease.deadlineMs = deadlineMs;
    else this.#schedule(id, deadlineMs);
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

  /** Returns up to `countMax` expired sessions. A session is returned again until it is removed from the image. */
  expired(znodes: ZnodesImage, nowMs: number, countMax: number): readonly AttachedSession[] {
    const silent: AttachedSession[] = [];
    for (; this.#nextStep * LEASE_STEP_MS <= nowMs; this.#nextStep++) {
      const ids = this.#steps.get(this.#nextStep) ?? [];
      while (ids.length > 0 && silent.length < countMax) {
        const session = this.#checkExpiry(ids.pop() ?? 0, znodes, nowMs);
        if (session !== undefined) silent.push({ sessionId: session.id, attachment: session.attachment });
      }
      if (ids.length > 0) return silent;
      this.#steps.delete(this.#nextStep);
    }
    return silent;
  }

  /** Whether a session that `expired` returned has not been renewed since. */
  isStillExpired({ sessionId }: AttachedSession, nowMs: number): boolean {
    return (this.#leases.get(sessionId)?.deadlineMs ?? Infinity) <= nowMs;
  }

  /** Checks one session and schedules its next check. Returns the session if it has expired. */
  #checkExpiry(id: number, znodes: ZnodesImage, nowMs: number): ZookeeperSession | undefined {
    const lease = this.#leases.get(id);
    if (lease?.step !== this.#nextStep) return undefined;
    const session = znodes.session(id);
    if (session === undefined) this.#leases.delete(id);
    else this.#schedule(id, lease.deadlineMs, Math.floor(nowMs / LEASE_STEP_MS) + 1);
    return lease.deadlineMs <= nowMs ? session : undefined;
  }

  #schedule(id: number, deadlineMs: number, stepMin = this.#nextStep): void {
    const step = Math.max(stepAt(deadlineMs), stepMin);
    this.#leases.set(id, { deadlineMs, step });
    const ids = this.#steps.get(step);
    if (ids === undefined) this.#steps.set(step, [id]);
    else ids.push(id);
  }
}

/** Returns the first check step at or after the given time. */
function stepAt(timeMs: number): number {
  return Math.ceil(timeMs / LEASE_STEP_MS);
}
