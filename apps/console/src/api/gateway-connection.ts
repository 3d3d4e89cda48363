import { ConnectError, type Interceptor } from '@connectrpc/connect';
import { gatewayUnreachable } from './describe-error';

/** A call without a response for this long causes a probe. It is also the pause between two failed probes. */
const PROBE_AFTER_MS = 2_000;
/**
 * A probe may have to wait for one of the browser's six connections. The gateway waits at most 5 s for another node, so
 * a gateway that works responds to some call within `PROBE_AFTER_MS` plus this time.
 */
const PROBE_TIMEOUT_MS = 5_000;

/**
 * Tells a gateway that hangs or is down from one that waits for other nodes. While the gateway is unreachable, all calls
 * and streams fail at once with `gatewayUnreachable()`, so they do not occupy the browser's connections, and a
 * change is not left in a socket for a gateway that resumes later.
 */
export class GatewayConnection {
  /** Aborted while the gateway is unreachable. */
  #reachable = new AbortController();
  #responseCount = 0;
  #lastResponseMs = Date.now();
  #isProbing = false;
  readonly #listeners = new Set<() => void>();

  /** `probe` makes a call to which the gateway responds without contacting another node. */
  constructor(private readonly probe: (timeoutMs: number) => Promise<unknown>) {}

  /** The time of the gateway's last response by the browser's clock, if the gateway is unreachable; else undefined. */
  readonly unreachableSinceMs = (): number | undefined =>
    this.#reachable.signal.aborted ? this.#lastResponseMs : undefined;

  /** Calls `listener` whenever `unreachableSinceMs` changes. Returns the function that ends the subscription. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** Watches the calls of a transport, and ends them when the gateway becomes unreachable. */
  readonly interceptor: Interceptor = (next) => async (request) => {
    const { signal: lost } = this.#reachable;
    if (lost.aborted) throw gatewayUnreachable();
    const signal = AbortSignal.any([request.signal, lost]);
    const timer = setInterval(() => void this.#verify(), PROBE_AFTER_MS);
    try {
      const response = await next({ ...request, signal });
      this.#noteResponse();
      return response;
    } catch (cause) {
      if (isFromGateway(cause)) this.#noteResponse();
      else if (!request.signal.aborted) void this.#verify();
      throw signal.aborted && !request.signal.aborted ? gatewayUnreachable() : cause;
    } finally {
      clearInterval(timer);
    }
  };

  /** Probes until the gateway responds, to a probe or to another call. */
  async #verify(): Promise<void> {
    if (this.#isProbing) return;
    this.#isProbing = true;
    const responseCount = this.#responseCount;
    for (await this.#sendProbe(); this.#responseCount === responseCount; await this.#sendProbe()) {
      if (!this.#reachable.signal.aborted) {
        this.#reachable.abort(gatewayUnreachable());
        this.#notify();
      }
      await new Promise((resolve) => setTimeout(resolve, PROBE_AFTER_MS));
    }
    this.#isProbing = false;
    if (!this.#reachable.signal.aborted) return;
    this.#reachable = new AbortController();
    this.#notify();
  }

  async #sendProbe(): Promise<void> {
    if (await this.probe(PROBE_TIMEOUT_MS).then(() => true, isFromGateway)) this.#noteResponse();
  }

  #noteResponse(): void {
    this.#responseCount += 1;
    this.#lastResponseMs = Date.now();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}

/** Every error of the gateway has details, unlike those of the browser or of a proxy. */
const isFromGateway = (error: unknown): boolean => ConnectError.from(error).details.length > 0;
