import { FastFencing, fenceBroker, LOST_CONNECTION_DIVISOR, type FencingHeartbeat } from '@milena/controller';
import type { BrokerRegistration, MetadataImage, MetadataRecord } from '@milena/metadata';
import { DeadlineTimer, type ChannelFailure } from '@milena/platform';
import type { ActingController } from './acting-controller';
import type { InheritedConsent } from './consent-handover';
import { brokerFailure } from './tracing/broker-failure';

const LOGGED_CAUSES = {
  'session timeout': 'its session expired',
  'missed heartbeats': 'it sent no heartbeat for broker.fast.fencing.timeout.ms',
  'connection lost': 'it lost its connection, and did not reconnect in a tenth of broker.fast.fencing.timeout.ms',
};

type FencingCause = keyof typeof LOGGED_CAUSES;

/**
 * Fences brokers whose session has expired, and those that the rule of `FastFencing` allows to be fenced sooner.
 * Runs on the active controller only.
 */
export class BrokerFencing {
  /** `broker.fast.fencing.timeout.ms`, or 0 if sessions expire no later than that. */
  readonly fastTimeoutMs: number;
  /** The number of brokers that this node has fenced, by cause. */
  readonly counts: Record<FencingCause, number> = {
    'session timeout': 0,
    'missed heartbeats': 0,
    'connection lost': 0,
  };
  #expiryTimer: DeadlineTimer | undefined;
  #fast: FastFencing | undefined;
  #heartbeatGapMsMax = 0;
  #nextCheckMs = Infinity;
  #periodMs = 0;
  /** The monotonic time at which a broker's Fetch stream was reset, by broker id, until it fetches again. */
  readonly #lostAtMs = new Map<number, number>();

  constructor(private readonly controller: ActingController) {
    const timeoutMs = controller.options.config.server.number('broker.fast.fencing.timeout.ms');
    this.fastTimeoutMs = timeoutMs < controller.sessions.sessionTimeoutMs ? timeoutMs : 0;
  }

  /** The longest time between two heartbeats of an unfenced broker, not counting pauses of this controller. */
  get heartbeatGapMsMax(): number {
    return this.#heartbeatGapMsMax;
  }

  /** Starts checking periodically for expired sessions and silent brokers. */
  start(inherited: readonly InheritedConsent[]): void {
    this.stop();
    const { sessions, defaults, latestImage, options } = this.controller;
    const { clock, timers } = options.platform;
    const timeoutMs = this.fastTimeoutMs;
    const tickMs = Math.min(500, Math.max(10, (timeoutMs > 0 ? timeoutMs : sessions.sessionTimeoutMs) / 20));
    const backoffMs = options.config.server.number('broker.fast.fencing.backoff.ms');
    const startOffset = latestImage.provenance.offset;
    const nowMs = clock.monotonicMs();
    this.#fast = new FastFencing({ timeoutMs, backoffMs, tickMs, startOffset, defaults }, nowMs);
    for (const { broker, endMs, isSameProcess } of inherited) {
      this.#fast.inheritConsent(broker, endMs, { isSameProcess });
      this.#lostAtMs.set(broker.id, nowMs);
    }
    this.#periodMs = tickMs;
    this.#nextCheckMs = nowMs + tickMs;
    this.#expiryTimer = new DeadlineTimer({
      clock,
      timers,
      nextMs: () => this.#nextCheckMs,
      onDue: () => this.#check(),
    });
    this.#expiryTimer.schedule();
  }

  stop(): void {
    this.#expiryTimer?.close();
    this.#expiryTimer = undefined;
    this.#fast = undefined;
    this.#lostAtMs.clear();
  }

  /** Records a heartbeat of a broker's current registration. Returns whether the broker's consent now holds. */
  heartbeat(broker: BrokerRegistration, heartbeat: FencingHeartbeat): boolean {
    const gapMs = this.#fast?.heartbeat(broker, heartbeat, this.controller.nowMs()) ?? 0;
    if (!broker.fenced) this.#heartbeatGapMsMax = Math.max(this.#heartbeatGapMsMax, gapMs);
    return this.hasConsented(broker);
  }

  /** Whether the consent of a broker's registration holds. */
  hasConsented(broker: BrokerRegistration): boolean {
    return this.#fast?.hasConsented(broker) === true;
  }

  /** Call after `records` were appended to the image `before`. */
  noteAppended(records: readonly MetadataRecord[], before: MetadataImage): void {
    this.#fast?.noteAppended(records, before, this.controller.latestImage);
  }

  /** Handles a broken Fetch stream of a broker. A live broker opens another one at once. */
  streamLost(brokerId: number, { reason }: ChannelFailure): void {
    const broker = this.controller.latestImage.broker(brokerId);
    if (broker?.fenced !== false || reason !== 'reset' || this.#fast === undefined) return;
    const nowMs = this.controller.nowMs();
    // The broker may have reconnected since an earlier reset.
    this.#noteReconnections(nowMs);
    this.#fast.connectionLost(broker, nowMs);
    this.#lostAtMs.set(brokerId, nowMs);
  }

  /** Fences a broker and ends its session, because the caller knows that its process has ended. */
  processEnded(brokerId: number): void {
    const broker = this.controller.latestImage.broker(brokerId);
    if (broker === undefined) return;
    this.controller.sessions.end(brokerId);
    this.controller.submitInBackground('fence broker', (image) => fenceBroker(image, broker, this.controller.defaults));
  }

  #check(): void {
    const { controller } = this;
    const nowMs = controller.nowMs();
    const expired = controller.sessions.expired(controller.latestImage, nowMs);
    for (const broker of expired) this.#fence(broker, 'session timeout', expired);
    this.#noteReconnections(nowMs);
    this.#fast?.tick(nowMs);
    const silent = this.#fast?.takeSilentBrokers(controller.latestImage) ?? [];
    const together = silent.map(({ broker }) => broker);
    for (const { broker, cause } of silent) this.#fence(broker, cause, together);
    // A shortened timeout is only two periods, so waiting for the next period would add half to it.
    const shortenedMs = this.fastTimeoutMs / LOST_CONNECTION_DIVISOR;
    const deadlines = [...this.#lostAtMs.values()].map((atMs) => atMs + shortenedMs).filter((atMs) => atMs > nowMs);
    this.#nextCheckMs = Math.min(nowMs + this.#periodMs, ...deadlines.map((atMs) => atMs + 1));
  }

  #noteReconnections(nowMs: number): void {
    if (this.#lostAtMs.size === 0) return;
    const { metadataLog, platform } = this.controller.options;
    const { voters, observers } = metadataLog.describe();
    const wallMs = platform.clock.wallMs();
    for (const { id, lastFetchTimestamp } of [...voters, ...observers]) {
      const lostAtMs = this.#lostAtMs.get(id);
      if (lostAtMs === undefined || lastFetchTimestamp === undefined) continue;
      // Timestamps are rounded to milliseconds.
      if (wallMs - lastFetchTimestamp + 1 >= nowMs - lostAtMs) continue;
      this.#lostAtMs.delete(id);
      this.#fast?.connectionRestored(id);
    }
  }

  /** Fences a broker, one of those in `together`. If the append is rejected, the broker is fenced when its session has expired. */
  #fence(broker: BrokerRegistration, cause: FencingCause, together: readonly BrokerRegistration[]): void {
    const controller = this.controller;
    this.#lostAtMs.delete(broker.id);
    // A broker that is fenced early may be alive, so it retains its id until its session expires.
    if (cause === 'session timeout') controller.sessions.end(broker.id);
    if (controller.latestImage.broker(broker.id)?.fenced !== false) return;
    this.counts[cause] += 1;
    const reason = LOGGED_CAUSES[cause];
    controller.options.platform.logger.warn('fencing a broker', { broker: broker.id, epoch: broker.epoch, reason });
    controller.submitInBackground(
      'fence broker',
      (image) => fenceBroker(image, broker, controller.defaults, { together }),
      brokerFailure(broker, cause),
    );
  }
}
