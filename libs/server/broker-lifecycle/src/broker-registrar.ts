import { registerBrokerRpc } from '@milena/cluster-protocol';
import type { RegisterBrokerRequest } from '@milena/controller';
import { exponentialBackoffMs, success, type ErrorName, type Failure, type Result } from '@milena/model';
import type { Clock, Logger, Timer, Timers } from '@milena/platform';
import type { ActiveControllerChannel } from '@milena/raft-driver';
import { callController } from './call-controller';
import type { Registrar } from './registrar';

const CALL_TIMEOUT_MS = 5_000;
const BACKOFF = { initialMs: 20, maxMs: 500 };

/** Refusals that the same request will always meet. */
const FINAL: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'INCONSISTENT_CLUSTER_ID',
  'INVALID_REGISTRATION',
  'UNSUPPORTED_VERSION',
  'CLUSTER_AUTHORIZATION_FAILED',
]);

/** What a registrar is made from. */
export interface BrokerRegistrarOptions {
  readonly request: RegisterBrokerRequest;
  readonly channel: ActiveControllerChannel;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** An id that is refused as taken for longer than this has a live holder: a dead one's session would have lapsed. */
  readonly holderPatienceMs: number;
  /** Epoch of the active controller, as far as this broker knows. */
  readonly controllerEpoch: () => number;
}

/** Registers a broker with whichever controller is active, for as long as it takes. */
export class BrokerRegistrar implements Registrar {
  #pause: { readonly timer: Timer; readonly end: () => void } | undefined;
  /** Since when the controller of an epoch has said nothing but that the id is taken. */
  #taken: { readonly epoch: number; readonly sinceMs: number } | undefined;
  #isClosed = false;

  constructor(private readonly options: BrokerRegistrarOptions) {}

  /**
   * A broker that was registered under `formerEpoch` and finds its id taken over does not get it back while the other process
   * lives, so it gives up after a while. Not at once: what took the id over may be a late request of a process that died
   * before.
   */
  async register(formerEpoch?: number): Promise<Result<number> | undefined> {
    const { channel, clock, logger } = this.options;
    const request = { ...this.options.request, ...(formerEpoch === undefined ? {} : { brokerEpoch: formerEpoch }) };
    this.#taken = undefined;
    let lastError: ErrorName | undefined;
    for (let attempt = 0; !this.#isClosed; attempt++) {
      const askedMs = clock.monotonicMs();
      const outcome = await callController(channel, registerBrokerRpc, request, CALL_TIMEOUT_MS);
      if (this.#isClosed) break;
      if (outcome.ok) return success(outcome.value.brokerEpoch);
      const { error } = outcome;
      if (this.#isFinal(error, askedMs)) return outcome;
      if (error.code !== lastError)
        logger.warn('broker not registered yet', { error: error.code, message: error.message });
      lastError = error.code;
      await this.#pauseBefore(attempt);
    }
    return undefined;
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#pause?.timer.cancel();
    this.#pause?.end();
    return Promise.resolve();
  }

  /**
   * Takes in a refusal of what was asked at `askedMs`. It says how things stood some time after that, however late it comes; and
   * a new controller gives every holder a new session, the dead too.
   */
  #isFinal({ code }: Failure, askedMs: number): boolean {
    if (code !== 'DUPLICATE_BROKER_REGISTRATION') {
      this.#taken = undefined;
      return FINAL.has(code);
    }
    const { clock, holderPatienceMs, controllerEpoch } = this.options;
    const epoch = controllerEpoch();
    if (this.#taken?.epoch !== epoch) this.#taken = { epoch, sinceMs: clock.monotonicMs() };
    return askedMs - this.#taken.sinceMs > holderPatienceMs;
  }

  #pauseBefore(attempt: number): Promise<void> {
    const delayMs = exponentialBackoffMs(BACKOFF, attempt);
    return new Promise((end) => {
      this.#pause = { timer: this.options.timers.after(delayMs, end), end };
    });
  }
}
