import { fenceBroker } from '@milena/controller';
import type { BrokerRegistration } from '@milena/metadata';
import { DeadlineTimer, type ChannelFailure } from '@milena/platform';
import { CONTROLLER_LIMITS } from './controller-server-options';
import { isConnectionRefused } from './probe-broker';
import type { ActingController } from './acting-controller';
import { brokerFailure } from './tracing/broker-failure';

const LOGGED_CAUSES = {
  'session timeout': 'its session expired',
  'connection refused': 'its port refuses connections',
};

/** Fences brokers whose session has expired or whose port refuses connections. Runs on the active controller only. */
export class BrokerFencing {
  #expiryTimer: DeadlineTimer | undefined;

  constructor(private readonly controller: ActingController) {}

  /** Starts checking periodically for expired broker sessions. */
  start(): void {
    this.#expiryTimer?.close();
    const { clock, timers } = this.controller.options.platform;
    const { sessions } = this.controller;
    const periodMs = Math.min(500, Math.max(10, sessions.sessionTimeoutMs / 20));
    let nextLookMs = clock.monotonicMs() + periodMs;
    const look = (): void => {
      const nowMs = clock.monotonicMs();
      nextLookMs = nowMs + periodMs;
      for (const broker of sessions.expired(this.controller.latestImage, nowMs)) {
        this.#fence(broker, 'session timeout');
      }
    };
    this.#expiryTimer = new DeadlineTimer({ clock, timers, nextMs: () => nextLookMs, onDue: look });
    this.#expiryTimer.schedule();
  }

  stop(): void {
    this.#expiryTimer?.close();
    this.#expiryTimer = undefined;
  }

  /** Probes the ports of all unfenced brokers, which may have died together with the previous active controller. */
  probeAll(): void {
    for (const broker of this.controller.latestImage.brokers()) if (!broker.fenced) this.#fenceIfDead(broker, 1);
  }

  /**
   * Handles a broken stream from a broker. Its process may have died, which probing its port confirms (decision 11).
   */
  streamLost(brokerId: number, { reason }: ChannelFailure): void {
    const broker = this.controller.latestImage.broker(brokerId);
    if (!this.controller.isActive || broker === undefined || reason !== 'reset') return;
    this.#fenceIfDead(broker, CONTROLLER_LIMITS.lostBrokerProbes);
  }

  #fenceIfDead(broker: BrokerRegistration, probes: number): void {
    const { platform, connector, config, onFatal } = this.controller.options;
    const listenerName = config.server.string('inter.broker.listener.name');
    const fenceIf = (gone: boolean): void => {
      const { isActive, latestImage } = this.controller;
      const isCurrent = isActive && latestImage.broker(broker.id)?.epoch === broker.epoch;
      if (gone && isCurrent) this.#fence(broker, 'connection refused');
    };
    isConnectionRefused({ broker, listenerName, probes, connector, timers: platform.timers })
      .then(fenceIf)
      .catch(onFatal);
  }

  /** Fences a broker. If the append is rejected, the next check for expired sessions retries. */
  #fence(broker: BrokerRegistration, cause: keyof typeof LOGGED_CAUSES): void {
    const controller = this.controller;
    controller.sessions.end(broker.id);
    if (controller.latestImage.broker(broker.id)?.fenced !== false) return;
    const why = LOGGED_CAUSES[cause];
    controller.options.platform.logger.warn('fencing a broker', { broker: broker.id, epoch: broker.epoch, why });
    controller.submitInBackground(
      'fence broker',
      (image) => fenceBroker(image, broker, controller.defaults),
      brokerFailure(broker, cause),
    );
  }
}
