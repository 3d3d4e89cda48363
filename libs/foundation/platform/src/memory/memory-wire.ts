import type { Clock } from '../clock';
import type { Timers } from '../timers';

/** The part of the memory network that a `MemoryWire` uses: time, latency and blocked links. */
export interface WireRules {
  readonly clock: Clock;
  readonly timers: Timers;
  /** The latency of the next message, in milliseconds. */
  latencyMs(): number;
  /** Whether messages from `from` to `to` are currently blocked. */
  isBlocked(from: string, to: string): boolean;
  /**
   * Registers a wire whose next message waits for a blocked link. The network pumps the wire when a link is unblocked.
   */
  stalled(wire: MemoryWire): void;
  /** The wires that carry a message with unusually high latency. */
  readonly straggling: Set<MemoryWire>;
}

/** Tolerance for floating-point rounding, by which a timer may fire before the computed arrival time. */
const ROUNDING_MS = 1e-6;
/** A message with a higher latency than this counts as a straggler. */
const USUAL_MS_MAX = 1000;

/** A message in flight on a `MemoryWire`. */
export interface WireItem {
  /** Length of the message, counted against the limit on queued bytes. */
  readonly bytes: number;
  /** True if delivery needs both directions of the link, as a connection handshake does. */
  readonly needsBothWays?: boolean;
  deliver(): void;
}

/**
 * One direction of a simulated call or stream. Messages arrive in order after their latency, or wait while the link is
 * blocked.
 */
export class MemoryWire {
  #queue: { readonly item: WireItem; readonly arrivesAtMs: number }[] = [];
  #lastArrivalMs = 0;
  #queuedBytes = 0;

  constructor(
    readonly rules: WireRules,
    readonly from: string,
    readonly to: string,
  ) {}

  /** Bytes that were sent but not yet delivered. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  send(item: WireItem): void {
    const nowMs = this.rules.clock.monotonicMs();
    const latencyMs = this.rules.latencyMs();
    if (latencyMs > USUAL_MS_MAX) this.rules.straggling.add(this);
    const arrivesAtMs = Math.max(this.#lastArrivalMs, nowMs + latencyMs);
    this.#lastArrivalMs = arrivesAtMs;
    this.#queuedBytes += item.bytes;
    this.#queue.push({ item, arrivesAtMs });
    this.rules.timers.after(arrivesAtMs - nowMs, () => this.pump());
  }

  /** Delivers the messages that are due and not blocked. */
  pump(): void {
    for (let head = this.#queue[0]; head !== undefined; head = this.#queue[0]) {
      if (head.arrivesAtMs - this.rules.clock.monotonicMs() > ROUNDING_MS) return;
      if (this.#isHeldUp(head.item)) return this.rules.stalled(this);
      this.#queue.shift();
      this.#queuedBytes -= head.item.bytes;
      head.item.deliver();
    }
  }

  /** Makes all in-flight messages arrive no later than a message sent now. */
  hurry(): void {
    if (this.#queue.length === 0) return;
    const soonMs = this.rules.clock.monotonicMs() + this.rules.latencyMs();
    this.#queue = this.#queue.map(({ item, arrivesAtMs }) => ({ item, arrivesAtMs: Math.min(arrivesAtMs, soonMs) }));
    this.#lastArrivalMs = Math.min(this.#lastArrivalMs, soonMs);
    this.rules.timers.after(soonMs - this.rules.clock.monotonicMs(), () => this.pump());
  }

  /** Drops all in-flight messages. */
  clear(): void {
    this.#queue = [];
    this.#queuedBytes = 0;
  }

  #isHeldUp(item: WireItem): boolean {
    const { rules, from, to } = this;
    return rules.isBlocked(from, to) || (item.needsBothWays === true && rules.isBlocked(to, from));
  }
}
