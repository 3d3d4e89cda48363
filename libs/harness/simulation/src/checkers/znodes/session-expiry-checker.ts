import type { MetadataRecord } from '@milena/metadata';
import type { World } from '../../world';

/** Fraction of the session timeout for which a client considers itself connected after the last packet it received. */
const CONNECTED_SHARE = 2 / 3;

/**
 * Checks Z4: no session expires while its client considers itself connected, and a session that is reported as expired
 * has really ended. Time counts from when a packet was sent, because a server cannot control network delay.
 */
export class SessionExpiryChecker {
  readonly #connectedUntilMs = new Map<number, number>();
  /** Sessions that their clients requested to close. */
  readonly #closeRequested = new Set<number>();
  readonly #ended = new Set<number>();

  constructor(private readonly world: World) {}

  /** Records that a client received a packet that a server sent at `sentMs`. */
  packetReceived(sessionId: number, sentMs: number, timeoutMs: number): void {
    this.#connectedUntilMs.set(sessionId, sentMs + CONNECTED_SHARE * timeoutMs);
  }

  /** Records that a client requested to close its session. */
  leaves(sessionId: number): void {
    this.#closeRequested.add(sessionId);
  }

  /** Checks a session that a server has reported to its client as expired. */
  checkReportedExpiry(sessionId: number): void {
    if (this.#ended.has(sessionId)) return;
    this.world.report('Z4 sessions', `session ${sessionId} was reported as expired, but it has not ended`);
  }

  /** Checks a newly committed record. */
  committed(record: MetadataRecord): void {
    if (record.type !== 'EndZookeeperSessionRecord') return;
    const { sessionId } = record;
    this.#ended.add(sessionId);
    const leftMs = (this.#connectedUntilMs.get(sessionId) ?? 0) - this.world.time.nowMs();
    if (leftMs <= 0 || this.#closeRequested.has(sessionId)) return;
    const text = `session ${sessionId} expired ${Math.round(leftMs)} ms before its client would have disconnected`;
    this.world.report('Z4 sessions', text);
  }
}
