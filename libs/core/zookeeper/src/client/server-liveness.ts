export interface ClientSessionTimeouts {
  /** Requested session timeout: how long the session survives without contact with a server. */
  readonly timeoutMs: number;
  /** How long requests wait for a connection. */
  readonly connectionTimeoutMs: number;
}

/**
 * Detects an unresponsive server. The session timeout is split into thirds: one between pings, one for the ping
 * response, and one to reconnect.
 */
export class ServerLiveness {
  #timeoutMs: number;
  #silentAtMs: number | undefined;
  #lostAtMs: number | undefined;

  constructor(private readonly times: ClientSessionTimeouts) {
    this.#timeoutMs = times.timeoutMs;
  }

  /** Time between pings: a third of the session timeout. */
  get pingIntervalMs(): number {
    return this.#timeoutMs / 3;
  }

  /** Deadline for the next packet from the server, after which it counts as dead. Undefined if none is expected. */
  get silentAtMs(): number | undefined {
    return this.#silentAtMs;
  }

  /** Records the start of a connection attempt. */
  connecting(nowMs: number): void {
    this.#lostAtMs ??= nowMs;
    this.#silentAtMs = nowMs + this.pingIntervalMs;
  }

  /** Records that the server accepted the session with the negotiated timeout. */
  accepted(timeoutMs: number): void {
    this.#timeoutMs = timeoutMs;
    this.#lostAtMs = undefined;
  }

  /** Records that a ping was sent, and starts the response deadline. */
  pinged(nowMs: number): void {
    this.#silentAtMs ??= nowMs + this.pingIntervalMs;
  }

  /** Records that a packet arrived, and clears the deadline. */
  packetReceived(): void {
    this.#silentAtMs = undefined;
  }

  /** Records that there is no connection. Returns whether `connectionTimeoutMs` has elapsed without one. */
  lost(nowMs: number): boolean {
    this.#silentAtMs = undefined;
    this.#lostAtMs ??= nowMs;
    return nowMs - this.#lostAtMs >= this.times.connectionTimeoutMs;
  }
}
