import { decide, type Decision } from '@milena/controller';
import { createDelta, type MetadataImage } from '@milena/metadata';
import type { Steps } from '@milena/model';
import { DeadlineTimer, runInSlices } from '@milena/platform';
import { decideExpiry, SessionLeases, type AttachedSession, type RenewedSession } from '@milena/zookeeper';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';
import { eventTrace } from '../tracing/event-trace';
import type { Submitted, WriteAdmission } from './write-admission';

/** Expires the ZooKeeper sessions that were not renewed within their timeout. Runs on the active controller only. */
export class SessionExpiry {
  readonly #leases = new SessionLeases();
  #timer: DeadlineTimer | undefined;
  /**
   * Whether a batch of expirations is uncommitted. The next batch waits for it, so that other writes are not starved.
   */
  #isEnding = false;
  #ended = 0;

  constructor(
    private readonly controller: ActingController,
    private readonly admission: WriteAdmission,
  ) {}

  /** The number of sessions that this node has expired. */
  get ended(): number {
    return this.#ended;
  }

  /** Starts expiring sessions, granting each a full timeout from now. */
  start(): void {
    this.stop();
    const { clock, timers } = this.controller.options.platform;
    this.#leases.restart(this.controller.latestImage.znodes, this.controller.nowMs());
    const nextMs = (): number | undefined => (this.#isEnding ? undefined : this.#leases.nextCheckMs);
    this.#timer = new DeadlineTimer({ clock, timers, nextMs, onDue: () => this.#expireSessions() });
    this.#timer.schedule();
  }

  stop(): void {
    this.#timer?.close();
    this.#timer = undefined;
    this.#isEnding = false;
  }

  /** Restarts the timeout of a session that was created or has reconnected. */
  attached(sessionId: number): void {
    const session = this.controller.latestImage.znodes.session(sessionId);
    if (session === undefined) return;
    this.#leases.extend(session, this.controller.nowMs());
    this.#timer?.schedule();
  }

  /** Renews sessions. Returns those that have ended or moved to another connection. */
  renew(sessions: readonly RenewedSession[]): readonly AttachedSession[] {
    return this.#leases.renew(this.controller.latestImage.znodes, sessions, this.controller.nowMs());
  }

  #expireSessions(): void {
    const { controller } = this;
    const { logger } = controller.options.platform;
    const { sessionsEndedAtOnceMax } = CONTROLLER_LIMITS;
    const silent = this.#leases.expired(controller.latestImage.znodes, controller.nowMs(), sessionsEndedAtOnceMax);
    if (silent.length === 0) return;
    logger.info('expiring ZooKeeper sessions', { sessions: silent.length });
    const timer = this.#timer;
    this.#isEnding = true;
    const attributes = { 'milena.zookeeper.sessions': silent.length };
    const event = eventTrace(controller.options.platform.tracer, { name: 'ZooKeeper session expiry', attributes });
    this.admission
      .inTurn(() => runInSlices(controller.options.platform, this.#end(silent, event)))
      .then((outcome) => {
        if (outcome.ok) this.#ended += outcome.value;
        if (timer !== this.#timer) return;
        // The next check retries the sessions that were not expired.
        if (!outcome.ok)
          logger.warn(
            'controller failed to commit the expiry of ZooKeeper client sessions; retrying at the next check',
            { code: outcome.error.code },
          );
        this.#isEnding = false;
        timer?.schedule();
      })
      .catch(controller.options.onFatal);
  }

  /** Prepares the end of sessions in steps, and submits it in the last one. The response is their number. */
  *#end(silent: readonly AttachedSession[], event: ReturnType<typeof eventTrace>): Steps<Submitted<number>> {
    const { controller } = this;
    const prepared = decideExpiry(controller.latestImage.znodes, silent);
    yield* createDelta(controller.latestImage).prepare(prepared);
    // A renewal since the check has promised its client that the session lasts.
    const expired = silent.filter((session) => this.#leases.isStillExpired(session, controller.nowMs()));
    const decideOn = ({ znodes }: MetadataImage): Decision<number> => {
      const records = decideExpiry(znodes, expired);
      return decide(records.length === prepared.length ? prepared : records, records.length);
    };
    return { outcome: controller.submit(decideOn, { operation: 'end ZooKeeper sessions', event }) };
  }
}
