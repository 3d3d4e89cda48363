/** A partial request that holds at most this much memory may always be read further, regardless of the memory limit. */
const SMALL_BYTES = 64 * 1024;

/** A partly received request. */
export interface PartialRequest {
  /** Size of the request's buffer, which grows with the bytes received. */
  readonly heldBytes: number;
  readonly missingBytes: number;
}

/** A connection that is receiving a request. */
export interface RequestSender {
  /** Checks again whether the connection may resume reading. */
  reconsider(): void;
}

interface TrackedRequest extends PartialRequest {
  /** Since when the request has received no bytes, not counting the time in which reading was paused. */
  silentSinceMs: number;
  isWaiting: boolean;
}

/**
 * Tracks the partly received requests of all connections. While their total memory exceeds the limit, only small
 * requests and the one with the fewest missing bytes are read further. Some request therefore always completes, and
 * larger requests wait for smaller ones. In that state, connections that hold memory and send nothing are to be closed.
 */
export class PartialRequestTracker<Sender extends RequestSender> {
  readonly #requests = new Map<Sender, TrackedRequest>();
  #heldBytes = 0;
  /** The sender that may keep reading although the memory limit is exceeded. */
  #first: Sender | undefined;

  constructor(private readonly limits: { readonly unfinishedBytesMax: number; readonly frameStallTimeoutMs: number }) {}

  /** Total size of the buffers of all partial requests. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Records the progress of a sender's request. `request` is undefined once it is complete or abandoned. */
  update(sender: Sender, request: PartialRequest | undefined, nowMs: number): void {
    const before = this.#requests.get(sender);
    if (before === undefined && request === undefined) return;
    this.#heldBytes += (request?.heldBytes ?? 0) - (before?.heldBytes ?? 0);
    if (request !== undefined) {
      // Copy field by field for speed: with TLS, this runs for every TLS record.
      const { heldBytes, missingBytes } = request;
      this.#requests.set(sender, { heldBytes, missingBytes, silentSinceMs: nowMs, isWaiting: false });
      return;
    }
    this.#requests.delete(sender);
    if (this.#first === sender) this.#first = undefined;
    this.resumeWaiting();
  }

  /** Whether more of the sender's request may be read now. If not, its `reconsider` is called later. */
  mayRead(sender: Sender): boolean {
    const request = this.#requests.get(sender);
    if (request === undefined) return true;
    const isAllowed = !this.#isTooMuch || request.heldBytes <= SMALL_BYTES || this.#isFirst(sender, request);
    request.isWaiting = !isAllowed;
    return isAllowed;
  }

  /** Resumes the paused senders for which there is memory. */
  resumeWaiting(): void {
    if (this.#isTooMuch) {
      if (this.#first === undefined) this.#nearestToEnd()?.reconsider();
      return;
    }
    let capacity = this.limits.unfinishedBytesMax - this.#heldBytes;
    for (const [sender, { isWaiting, heldBytes }] of this.#requests) {
      if (capacity < 0) return;
      if (!isWaiting) continue;
      // The next read may double the request's buffer.
      capacity -= heldBytes;
      sender.reconsider();
    }
  }

  /**
   * Returns the senders to close because the memory limit is exceeded. Call it periodically. The longest-stalled
   * senders come first, and only as many are returned as are needed to get back within the limit.
   */
  stalled(nowMs: number): readonly Sender[] {
    for (const request of this.#requests.values()) if (request.isWaiting) request.silentSinceMs = nowMs;
    if (!this.#isTooMuch) return [];
    const silent = [...this.#requests]
      .filter(([, { silentSinceMs }]) => nowMs - silentSinceMs > this.limits.frameStallTimeoutMs)
      .sort(([, one], [, other]) => one.silentSinceMs - other.silentSinceMs);
    let excess = this.#heldBytes - this.limits.unfinishedBytesMax;
    return silent.flatMap(([sender, { heldBytes }]) => {
      if (excess <= 0) return [];
      excess -= heldBytes;
      return [sender];
    });
  }

  get #isTooMuch(): boolean {
    return this.#heldBytes > this.limits.unfinishedBytesMax;
  }

  #isFirst(sender: Sender, { missingBytes }: PartialRequest): boolean {
    const first = this.#first === undefined ? undefined : this.#requests.get(this.#first);
    if (first === undefined || missingBytes < first.missingBytes) this.#first = sender;
    return this.#first === sender;
  }

  #nearestToEnd(): Sender | undefined {
    let nearest: Sender | undefined;
    let fewest = Infinity;
    for (const [sender, { isWaiting, missingBytes }] of this.#requests) {
      if (!isWaiting || missingBytes >= fewest) continue;
      nearest = sender;
      fewest = missingBytes;
    }
    return nearest;
  }
}
