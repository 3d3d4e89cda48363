import { registerBrokerRpc, type RegistrationOutcome } from '@milena/cluster-protocol';
import type { RegisterBrokerRequest } from '@milena/controller';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { exponentialBackoffMs, success, type ErrorName, type Result } from '@milena/model';
import { Waiters, type Clock, type Logger, type Timers, type TraceContext } from '@milena/platform';
import { callController } from './call-controller';
import type { Registrar } from './registrar';

const CALL_TIMEOUT_MS = 5_000;
const BACKOFF = { initialMs: 20, maxMs: 500 };

/** Registration errors that are not retriable. */
const NON_RETRIABLE_ERRORS: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'INCONSISTENT_CLUSTER_ID',
  'INVALID_REGISTRATION',
  'UNSUPPORTED_VERSION',
  'CLUSTER_AUTHORIZATION_FAILED',
]);

export interface BrokerRegistrarOptions {
  readonly request: RegisterBrokerRequest;
  readonly channel: ActiveControllerChannel;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /**
   * How long to retry on DUPLICATE_BROKER_REGISTRATION. After this time the session of a dead broker would have
   * expired, so a live broker must hold the id.
   */
  readonly duplicateIdTimeoutMs: number;
  /** Id of this broker's copy of the metadata log, if it is known. */
  readonly logId: () => number | undefined;
}

/** Registers a broker with the active controller, retrying until it succeeds or gets a non-retriable error. */
export class BrokerRegistrar implements Registrar {
  readonly #backoff = new Waiters();
  /** Since when the controller of this epoch has returned only DUPLICATE_BROKER_REGISTRATION. */
  #duplicateSince: { readonly epoch: number | undefined; readonly sinceMs: number } | undefined;
  #isClosed = false;

  constructor(private readonly options: BrokerRegistrarOptions) {}

  /**
   * Registers the broker. If another process has taken over the id since `formerEpoch`, this broker cannot get it back
   * while that process lives, so it gives up after a timeout. It does not give up at once, because the takeover may
   * have been a delayed request from a process that is already dead.
   */
  async register(formerEpoch?: number, trace?: () => TraceContext | undefined): Promise<Result<number> | undefined> {
    const { channel, clock, timers, logger } = this.options;
    const request = { ...this.options.request, ...(formerEpoch === undefined ? {} : { brokerEpoch: formerEpoch }) };
    this.#duplicateSince = undefined;
    let lastError: ErrorName | undefined;
    for (let attempt = 0; !this.#isClosed; attempt++) {
      const sentAtMs = clock.monotonicMs();
      const logId = this.options.logId();
      const sent = logId === undefined ? request : { ...request, logId };
      const outcome: RegistrationOutcome = await callController(
        channel,
        registerBrokerRpc,
        sent,
        CALL_TIMEOUT_MS,
        trace?.(),
      );
      if (this.#isClosed) break;
      if (outcome.ok) return success(outcome.value.brokerEpoch);
      const { error } = outcome;
      // A running broker keeps serving its partitions until its own quorum is back.
      const isForeign = error.code === 'INCONSISTENT_CLUSTER_ID' && formerEpoch !== undefined;
      if (this.#isFinal(outcome, sentAtMs) && !isForeign) return { ok: false, error };
      if (error.code !== lastError)
        logger.warn('failed to register broker, retrying', { error: error.code, message: error.message });
      lastError = error.code;
      await this.#backoff.wait(timers, exponentialBackoffMs(BACKOFF, attempt));
    }
    return undefined;
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#backoff.wake();
    return Promise.resolve();
  }

  /**
   * Whether to stop retrying after this error. The timeout is measured to the send time, `sentAtMs`, because a
   * delayed response may describe an old state. It restarts with each controller epoch, because a new controller gives
   * every registered broker a new session, even a dead one.
   */
  #isFinal({ error, controllerEpoch: epoch }: RegistrationOutcome & { readonly ok: false }, sentAtMs: number): boolean {
    if (error.code !== 'DUPLICATE_BROKER_REGISTRATION') {
      this.#duplicateSince = undefined;
      return NON_RETRIABLE_ERRORS.has(error.code);
    }
    const { clock, duplicateIdTimeoutMs } = this.options;
    if (this.#duplicateSince === undefined || this.#duplicateSince.epoch !== epoch)
      this.#duplicateSince = { epoch, sinceMs: clock.monotonicMs() };
    return sentAtMs - this.#duplicateSince.sinceMs > duplicateIdTimeoutMs;
  }
}
