import { MalformedInput, type ByteReader } from '@milena/bytes';
import { BoundedQueue } from '@milena/platform';
import type { ZookeeperError } from '../protocol/zookeeper-error';

/** Maximum number of attempts for a read. It is bounded because the read itself may be what breaks the connection. */
const TIMES_SENT_MAX = 10;

/** A pending request with its callbacks. Exactly one of them is called, once. */
export interface PendingCall {
  /** The encoded request. Its xid is a placeholder that is overwritten when it is sent. */
  readonly packet: Buffer;
  /** Whether the request is a read, and therefore safe to retry. */
  readonly isRead: boolean;
  /** Handles the reply. If it cannot be parsed, fails the request and then throws MalformedInput. */
  readonly onReply: (error: number, body: ByteReader) => void;
  readonly onFailure: (error: ZookeeperError) => void;
}

interface Entry {
  readonly call: PendingCall;
  xid: number;
  timesSent: number;
}

/** Limits on the pending requests of a session. */
export interface PendingCallLimits {
  /** Maximum number of requests in flight. */
  readonly inFlightMax: number;
  /** Maximum number of pending requests, queued or in flight. */
  readonly requestsMax: number;
}

/** FIFO queues of a session's pending requests: those not yet sent, and those in flight. */
export class PendingCalls {
  readonly #waiting: BoundedQueue<Entry>;
  readonly #inFlight: BoundedQueue<Entry>;
  #lastXid = 0;

  constructor(private readonly limits: PendingCallLimits) {
    this.#waiting = new BoundedQueue(limits.requestsMax);
    this.#inFlight = new BoundedQueue(limits.inFlightMax);
  }

  /** Queues a request. Returns false if `requestsMax` is reached. */
  offer(call: PendingCall): boolean {
    const hasCapacity = this.#waiting.size + this.#inFlight.size < this.limits.requestsMax;
    return hasCapacity && this.#waiting.offer({ call, xid: 0, timesSent: 0 });
  }

  /** Returns the next packet to send, or undefined if none is queued or `inFlightMax` is reached. */
  next(): Buffer | undefined {
    if (this.#inFlight.size === this.#inFlight.capacity) return undefined;
    const entry = this.#waiting.poll();
    if (entry === undefined || !this.#inFlight.offer(entry)) return undefined;
    this.#lastXid = this.#lastXid === 0x7fffffff ? 1 : this.#lastXid + 1;
    entry.xid = this.#lastXid;
    entry.timesSent += 1;
    entry.call.packet.writeInt32BE(entry.xid, 0);
    return entry.call.packet;
  }

  /** Removes and returns the request for a reply. Throws MalformedInput unless it is the oldest request in flight. */
  takeForReply(xid: number): PendingCall {
    const entry = this.#inFlight.oldest;
    if (entry?.xid !== xid)
      throw new MalformedInput(`received reply with xid ${xid}, expected ${entry?.xid ?? 'none'}`);
    this.#inFlight.poll();
    return entry.call;
  }

  /**
   * Removes and returns the requests that fail on connection loss. Reads are requeued for a retry. All writes fail,
   * sent or not, because a later write must not be applied when an earlier one may have been lost.
   */
  takeLost(): readonly PendingCall[] {
    const isPersisted = ({ call, timesSent }: Entry): boolean => call.isRead && timesSent < TIMES_SENT_MAX;
    const lost = this.#takeEntries().filter((entry) => !isPersisted(entry) || !this.#waiting.offer(entry));
    return lost.map(({ call }) => call);
  }

  /** Removes and returns all pending requests. */
  takeAll(): readonly PendingCall[] {
    return this.#takeEntries().map(({ call }) => call);
  }

  #takeEntries(): readonly Entry[] {
    const entries: Entry[] = [];
    for (const queue of [this.#inFlight, this.#waiting]) {
      for (let entry = queue.poll(); entry !== undefined; entry = queue.poll()) entries.push(entry);
    }
    return entries;
  }
}
