import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from '@milena/controller';
import type { Clock, Timer, Timers } from '@milena/platform';

/** A broker consents only if this many of its heartbeat intervals fit into the controller's fast fencing timeout. */
const HEARTBEATS_PER_TIMEOUT_MIN = 3;
const NO_CONTROLLER_EPOCH = -1;

export interface FastFencingConsentOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly heartbeatIntervalMs: number;
  /** `broker.session.timeout.ms`: the time without unreplicated writes after which the broker consents again. */
  readonly sessionTimeoutMs: number;
  /** Offset of the last applied metadata record, or -1 if there is none. */
  readonly metadataOffset: () => number;
  /** Whether a partition that this broker leads has acks=0 or acks=1 records above its high watermark. */
  readonly hasUnreplicatedWrites: () => boolean;
  /** Called when `isInEffect` has become false. */
  readonly onWithdrawn: () => void;
}

interface Withdrawal {
  /** Sequence number of the first heartbeat without consent. */
  readonly sequence: number;
  /** The controller's metadata offset when it confirmed the withdrawal; Infinity until then. */
  confirmedOffset: number;
}

/**
 * A broker's consent to being fenced before its session expires (decision 69). While a consent is in effect, the broker
 * acknowledges no record before it is replicated, so fast fencing loses nothing that Kafka would retain.
 *
 * A consent names one controller epoch, and the first write with acks=0 or acks=1 withdraws it. The withdrawal is
 * complete when that controller or a later one has responded, and the broker has applied the metadata up to that
 * response, which contains any fencing that came first. A consent also expires when the controller has not responded
 * for its session timeout: Kafka would then have fenced the broker too, and acks=1 must work without a controller.
 */
export class FastFencingConsent {
  #sequence = 0;
  /** The terms in the response to the previous heartbeat, if their timeout suits this broker's heartbeat interval. */
  #offer: BrokerHeartbeatResponse['fastFencing'];
  /** The highest controller epoch that may hold a consent. */
  #givenToEpoch = NO_CONTROLLER_EPOCH;
  #withdrawal: Withdrawal | undefined;
  #expiry: Timer | undefined;
  /** Whether there was an unreplicated write since the last heartbeat. A flag spares each write a clock reading. */
  #hasWritten = false;
  #quietSinceMs = -Infinity;

  constructor(private readonly options: FastFencingConsentOptions) {}

  /** Whether a controller may fence this broker before its session expires. */
  get isInEffect(): boolean {
    return this.#givenToEpoch !== NO_CONTROLLER_EPOCH;
  }

  /** Records a write with acks=0 or acks=1. Returns true if a withdrawal began, which needs a heartbeat at once. */
  unreplicatedWrite(): boolean {
    this.#hasWritten = true;
    if (!this.isInEffect || this.#withdrawal !== undefined) return false;
    this.#withdrawal = { sequence: this.#sequence + 1, confirmedOffset: Infinity };
    return true;
  }

  /** Returns the fields of the next heartbeat, which gives the consent if the broker can. */
  nextHeartbeat(): Pick<BrokerHeartbeatRequest, 'fastFencingControllerEpoch'> & { readonly sequence: number } {
    const { clock, sessionTimeoutMs, hasUnreplicatedWrites } = this.options;
    const sequence = ++this.#sequence;
    const nowMs = clock.monotonicMs();
    if (this.#hasWritten) this.#quietSinceMs = nowMs;
    this.#hasWritten = false;
    const isQuiet = !hasUnreplicatedWrites() && nowMs - this.#quietSinceMs >= sessionTimeoutMs;
    const offer = this.#offer;
    this.#offer = undefined;
    if (!isQuiet || offer === undefined || this.#withdrawal !== undefined) return { sequence };
    this.#givenToEpoch = Math.max(this.#givenToEpoch, offer.controllerEpoch);
    this.#expireAfter(offer.sessionTimeoutMs);
    return { sequence, fastFencingControllerEpoch: offer.controllerEpoch };
  }

  /** Handles the response to the heartbeat with the given sequence number. */
  handleResponse(sequence: number, { fastFencing, isFenced }: BrokerHeartbeatResponse): void {
    if (fastFencing === undefined) return;
    const timeoutMsMin = HEARTBEATS_PER_TIMEOUT_MIN * this.options.heartbeatIntervalMs;
    if (fastFencing.timeoutMs >= timeoutMsMin) this.#offer = fastFencing;
    // A deposed controller can neither renew the session nor confirm a withdrawal for its successor.
    if (!this.isInEffect || fastFencing.controllerEpoch < this.#givenToEpoch) return;
    this.#expireAfter(fastFencing.sessionTimeoutMs);
    const withdrawal = this.#withdrawal;
    // A fenced broker may still be losing leaderships.
    if (withdrawal === undefined || sequence < withdrawal.sequence || isFenced) return;
    withdrawal.confirmedOffset = Math.min(withdrawal.confirmedOffset, fastFencing.metadataOffset);
    this.metadataApplied();
  }

  /** Call after the replicas have applied new metadata. */
  metadataApplied(): void {
    if (this.#withdrawal === undefined) return;
    if (this.options.metadataOffset() >= this.#withdrawal.confirmedOffset) this.#end();
  }

  close(): void {
    this.#expiry?.cancel();
  }

  #expireAfter(delayMs: number): void {
    this.#expiry?.cancel();
    this.#expiry = this.options.timers.after(delayMs, () => this.#end());
  }

  #end(): void {
    this.#expiry?.cancel();
    this.#withdrawal = undefined;
    this.#givenToEpoch = NO_CONTROLLER_EPOCH;
    this.options.onWithdrawn();
  }
}
