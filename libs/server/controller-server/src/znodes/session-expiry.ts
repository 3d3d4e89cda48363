import { decide, type Decision } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { DeadlineTimer } from '@milena/platform';
import { decideExpiry, SessionLeases, type AttachedSession, type RenewedSession } from '@milena/zookeeper';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';

/** Ends sessions of ZooKeeper clients that gave no sign of life, while its controller is the active one. */
export class SessionExpiry {
  readonly #leases = new SessionLeases();
  #timer: DeadlineTimer | undefined;
  /** Whether ends wait for commitment: the next ones come after them, so that other changes find room in the log. */
  #isEnding = false;
  #ended = 0;

  constructor(private readonly controller: ActingController) {}

  /** Sessions that this node ended because their clients were silent. */
  get ended(): number {
    return this.#ended;
  }

  /** Everybody has a full timeout from here on. */
  start(): void {
    this.stop();
    const { clock, timers } = this.controller.options.platform;
    this.#leases.restart(this.controller.latestImage.znodes, this.controller.nowMs());
    const nextMs = (): number | undefined => (this.#isEnding ? undefined : this.#leases.nextLookMs);
    this.#timer = new DeadlineTimer({ clock, timers, nextMs, onDue: () => this.#look() });
    this.#timer.schedule();
  }

  stop(): void {
    this.#timer?.close();
    this.#timer = undefined;
    this.#isEnding = false;
  }

  /** A connection carries the session from now on. */
  attached(sessionId: number): void {
    const session = this.controller.latestImage.znodes.session(sessionId);
    if (session === undefined) return;
    this.#leases.extend(session, this.controller.nowMs());
    this.#timer?.schedule();
  }

  /** Notes signs of life; gives those sessions that have ended or moved. */
  renew(sessions: readonly RenewedSession[]): readonly AttachedSession[] {
    return this.#leases.renew(this.controller.latestImage.znodes, sessions, this.controller.nowMs());
  }

  #look(): void {
    const { controller } = this;
    const { logger } = controller.options.platform;
    const { sessionsEndedAtOnceMax } = CONTROLLER_LIMITS;
    const silent = this.#leases.silent(controller.latestImage.znodes, controller.nowMs(), sessionsEndedAtOnceMax);
    if (silent.length === 0) return;
    logger.info('ending sessions of ZooKeeper clients that are silent', { sessions: silent.length });
    const timer = this.#timer;
    this.#isEnding = true;
    controller
      .submit((image) => endOf(image, silent), { operation: 'end ZooKeeper sessions' })
      .then((outcome) => {
        if (outcome.ok) this.#ended += outcome.value;
        if (timer !== this.#timer) return;
        // What was refused is found again.
        if (!outcome.ok) logger.warn('sessions of ZooKeeper clients were not ended', { code: outcome.error.code });
        this.#isEnding = false;
        timer?.schedule();
      })
      .catch(controller.options.onFatal);
  }
}

/** Answers how many sessions end. */
function endOf({ znodes }: MetadataImage, silent: readonly AttachedSession[]): Decision<number> {
  const records = decideExpiry(znodes, silent);
  return decide(records, records.length);
}
