import { renewZookeeperSessionsRpc } from '@milena/cluster-protocol';
import { BackgroundTask, pause, RateLimitedWarning, type Platform } from '@milena/platform';
import type { AttachedSession, Session } from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import type { CallController } from './call-controller';
import type { ServedClients } from './served-clients';
import type { ZookeeperSettings } from './zookeeper-settings';

/** Number of periodic renewals per grace period of the minimum session timeout. */
const RENEWALS_PER_GRACE = 4;
/** Maximum number of sessions per renewal call. */
const SESSIONS_PER_CALL = 1_000;
/** How much longer the timeout of a call is while the controller is slow, and thus how many calls can overlap. */
const SLOW_TIMEOUT_FACTOR = 4;
const WARNING_INTERVAL_MS = 60_000;

export interface SessionRenewalOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger' | 'meter'>;
  readonly clients: ServedClients;
  readonly callController: CallController;
  readonly settings: Pick<ZookeeperSettings, 'sessionTimeouts' | 'tickMs'>;
}

/** What the active controller has confirmed for one session. Times are on the shim's monotonic clock. */
interface Confirmed {
  /** When the last renewal began that the controller responded to. */
  readonly renewedMs: number;
  /** The session does not expire earlier than one session timeout after this time, under any controller. */
  readonly leaseStartMs: number;
}

/**
 * Reports to the active controller how long each client has been idle, so that a session expires one session timeout and half
 * a tick after the client's last packet. The half tick lets the report of a last-moment packet reach the controller.
 *
 * A client considers itself connected for two thirds of its session timeout after every packet that it receives. The shim
 * therefore sends a packet only while the confirmed lease lasts that long (`maySend`), and defers the packet otherwise.
 */
export class SessionRenewal {
  readonly #periodicTask: BackgroundTask;
  readonly #urgentTask: BackgroundTask;
  readonly #confirmed = new WeakMap<AttachedSession, Confirmed>();
  /** Clients that cannot wait for the periodic renewal. */
  readonly #urgent = new Set<AttachedClient>();
  /** Whether the last call took more than half of the normal timeout. */
  #isControllerSlow = false;
  readonly #notRenewedWarning: RateLimitedWarning;

  constructor(private readonly options: SessionRenewalOptions) {
    const { platform } = options;
    const { clock, logger } = platform;
    this.#periodicTask = new BackgroundTask(platform, { name: 'session-renewal', run: () => this.#renewAll() });
    this.#urgentTask = new BackgroundTask(platform, { name: 'urgent-session-renewal', run: () => this.#renewUrgent() });
    this.#notRenewedWarning = new RateLimitedWarning({
      logger,
      monotonicMs: () => clock.monotonicMs(),
      message: 'disconnected a ZooKeeper client because the active controller did not renew its session in time',
      linesMax: 1,
      intervalMs: WARNING_INTERVAL_MS,
    });
  }

  start(): void {
    this.#periodicTask.trigger();
  }

  stop(): void {
    this.#periodicTask.close();
    this.#urgentTask.close();
  }

  /**
   * Closes the connection if its session was not renewed for a third of its timeout and only a third of the lease is left, in
   * which the client can try another shim. Until then the shim waits, because another shim is of no use if the quorum is slow.
   */
  closeUnlessRenewed(client: AttachedClient): void {
    const { session } = client;
    if (session === undefined || client.isClosing) return;
    const isOverdue = this.#msSince(session, 'renewedMs') >= graceMs(session.timeoutMs);
    const leaseLeftMs = session.timeoutMs - this.#msSince(session, 'leaseStartMs');
    if (!isOverdue || leaseLeftMs > graceMs(session.timeoutMs)) return;
    this.#notRenewedWarning.log(() => ({ client: client.channel.remoteAddress, sessionTimeoutMs: session.timeoutMs }));
    client.close('failed to renew the session with the active controller');
  }

  /** Whether the session certainly outlives the time for which a packet sent now makes the client consider itself connected. */
  maySend(session: Session): boolean {
    return this.#msSince(session, 'leaseStartMs') < graceMs(session.timeoutMs);
  }

  /** Renews one client's session without waiting for the periodic renewal, unless the controller has nothing to learn. */
  renewNow(client: AttachedClient): void {
    const { session } = client;
    if (this.#urgentTask.isClosed || session?.attached === undefined) return;
    const confirmedMs = this.#confirmed.get(session.attached)?.leaseStartMs ?? session.requestedMs;
    if (this.#leaseStartMs(client, session, this.options.platform.clock.monotonicMs()) <= confirmedMs) return;
    this.#urgent.add(client);
    void this.#urgentTask.runNow();
  }

  /** The age of a confirmed time. It is 0 for a read-only session, which the controller does not know and cannot expire. */
  #msSince({ attached, requestedMs }: Session, time: keyof Confirmed): number {
    if (attached === undefined) return 0;
    return this.options.platform.clock.monotonicMs() - (this.#confirmed.get(attached)?.[time] ?? requestedMs);
  }

  /**
   * The time from which the session timeout should count. A client that has been idle for long before is probably alive when
   * it is idle again, so its lease is extended as far as needed to deliver watch events during an idle period of that length.
   */
  #leaseStartMs(client: AttachedClient, { timeoutMs }: Session, nowMs: number): number {
    const deliveryMs = client.hasDeferredPackets ? Math.max(0, client.longestIdleMs - graceMs(timeoutMs)) : 0;
    return Math.min(nowMs, client.lastContactMs + this.options.settings.tickMs / 2 + deliveryMs);
  }

  async #renewAll(): Promise<void> {
    const { platform, clients, settings } = this.options;
    const dueMs = platform.clock.monotonicMs() + graceMs(settings.sessionTimeouts.minMs) / RENEWALS_PER_GRACE;
    await this.#renew(clients.all());
    this.#periodicTask.trigger(dueMs - platform.clock.monotonicMs());
  }

  #renewUrgent(): Promise<void> {
    const clients = [...this.#urgent];
    this.#urgent.clear();
    return this.#renew(clients);
  }

  /**
   * The normal timeout of a call is short, because only a timeout replaces a dead connection. While the controller is slow, a
   * call gets a longer one, so that its late response still extends the leases. The next call does not wait that long, because
   * another controller may have taken over.
   */
  async #renew(clients: readonly AttachedClient[]): Promise<void> {
    const { clock, timers } = this.options.platform;
    const normalTimeoutMs = graceMs(this.options.settings.sessionTimeouts.minMs);
    for (let from = 0; from < clients.length; from += SESSIONS_PER_CALL) {
      const timeoutMs = this.#isControllerSlow ? SLOW_TIMEOUT_FACTOR * normalTimeoutMs : normalTimeoutMs;
      const beganMs = clock.monotonicMs();
      const completed = new AbortController();
      void this.#renewSome(clients.slice(from, from + SESSIONS_PER_CALL), timeoutMs).then(() => completed.abort());
      await pause(timers, normalTimeoutMs, completed.signal);
      this.#isControllerSlow = clock.monotonicMs() - beganMs > normalTimeoutMs / 2;
    }
  }

  async #renewSome(some: readonly AttachedClient[], timeoutMs: number): Promise<void> {
    const { platform, clients, callController } = this.options;
    const beganMs = platform.clock.monotonicMs();
    const renewals = some.flatMap((client) => {
      const { session } = client;
      if (session?.attached === undefined) return [];
      const leaseStartMs = this.#leaseStartMs(client, session, beganMs);
      return [{ client, attached: session.attached, requestedMs: session.requestedMs, leaseStartMs }];
    });
    if (renewals.length === 0) return;
    const request = renewals.map(({ attached, leaseStartMs }) => ({
      ...attached,
      idleMs: Math.floor(beganMs - leaseStartMs),
    }));
    const lost = await callController(renewZookeeperSessionsRpc, request, timeoutMs);
    if (lost === undefined) return;
    const lostClients = new Set(lost.map((session) => clients.carrying(session)));
    for (const { client, attached, requestedMs, leaseStartMs } of renewals) {
      // A periodic and an urgent renewal may complete in either order.
      const before = this.#confirmed.get(attached) ?? { renewedMs: requestedMs, leaseStartMs: requestedMs };
      const isLost = lostClients.has(client);
      this.#confirmed.set(attached, {
        renewedMs: Math.max(before.renewedMs, beganMs),
        leaseStartMs: isLost ? before.leaseStartMs : Math.max(before.leaseStartMs, leaseStartMs),
      });
      // A client with a request in flight may have closed its session itself, and receives that response first.
      if (isLost && client.outstanding === 0) client.close('session expired or moved');
      else client.sendDeferred();
    }
  }
}

/** The part of the session timeout that is left when a client's read timeout, the other two thirds, has passed. */
function graceMs(timeoutMs: number): number {
  return timeoutMs / 3;
}
