import type { Socket } from 'node:net';
import { invariant, InvariantViolation } from '@milena/model';
import { RequestPipeline, type Logger } from '@milena/platform';
import { ResponseWriter, type SharedResponseResources } from './response-writer';
import type { ConnectionLimits } from './connection-limits';
import { BadFrameSize, FrameAssembler, type AssembledFrame } from './frame-assembler';
import type { FrameBufferPool } from './frame-buffer-pool';
import type { ResponseFrame, ConnectionInfo, FrameHandler, KafkaConnection } from './kafka-connection';
import type { PartialRequestTracker } from './partial-request-tracker';

/** Minimum rate at which a partial request must arrive, in bytes per second. */
const FRAME_RATE_MIN = 1024;

/** Bytes in consecutive full reads after which a connection yields to others. Node would otherwise do 32 reads first. */
const FULL_READ_BYTES_MAX = 1024 * 1024;

export interface ServedConnectionOptions {
  readonly info: ConnectionInfo;
  readonly handle: FrameHandler;
  readonly limits: ConnectionLimits;
  readonly buffers: FrameBufferPool;
  /** The partly received requests of all connections. */
  readonly unfinished: PartialRequestTracker<ServedConnection>;
  readonly responses: SharedResponseResources;
  readonly logger: Logger;
  /** Returns the monotonic time in milliseconds. */
  readonly now: () => number;
  /** Called after SASL or, without SASL, before each request. False means that a connection limit has closed the socket. */
  readonly authenticate: (() => boolean) | undefined;
  /** `zeroCopyBytes` is the part of `outBytes` that went straight from a file to the socket. */
  onTraffic(inBytes: number, outBytes: number, zeroCopyBytes: number): void;
  /**
   * Called when the connection stops reading because the listener's request memory is exhausted. `reconsider` resumes
   * it.
   */
  onStarved(connection: ServedConnection): void;
  /** Called when the connection is closed because of a bad request. */
  onBadRequest(connection: ConnectionInfo, error: unknown): void;
  /** Called when a request buffer has been returned to the pool. */
  onReleased(): void;
}

/**
 * Serves one client connection: splits its bytes into requests, queues them in a bounded pipeline and sends the
 * responses in request order. Reading stops while the pipeline is full or the client does not read its responses.
 */
export class ServedConnection {
  readonly #assembler: FrameAssembler;
  readonly #requests: RequestPipeline<AssembledFrame, ResponseFrame | undefined>;
  #socket: Socket | undefined;
  #output: ResponseWriter | undefined;
  #reading = true;
  /** True once the connection accepts no more requests. */
  #draining = false;
  /** When the last response was queued for sending; nothing is sent after it. */
  #endedAtMs: number | undefined;
  readonly #closing = new AbortController();
  /** Bytes that were read but not yet split into frames, because the pipeline was full. */
  #leftover: Buffer | undefined;
  #receivedBytes = 0;
  /** Bytes of the consecutive reads that filled their buffer. */
  #fullReadBytes = 0;
  #lastTrafficMs: number;
  #authenticationDeadlineMs: number;
  #frameCheck: { readonly atMs: number; readonly receivedBytes: number } | undefined;
  #stalledSinceMs: number | undefined;
  /** When the socket last accepted a chunk of a response. */
  #lastSentMs = 0;
  #info: ConnectionInfo;

  constructor(private readonly options: ServedConnectionOptions) {
    const { authenticationTimeoutMs, beforeLogin, requestBytesMax } = options.limits;
    const { authenticate = () => true } = options;
    this.#info = options.info;
    const admit = (principal: string): void => {
      this.#info = { ...options.info, principal };
      this.#authenticationDeadlineMs = Infinity;
      this.#assembler.frameBytesMax = requestBytesMax;
      if (!authenticate()) this.drain();
    };
    const connection: KafkaConnection = {
      ...options.info,
      closed: this.#closing.signal,
      markAuthenticated: admit,
      closeAfterResponse: () => this.drain(),
    };
    this.#authenticationDeadlineMs = beforeLogin === undefined ? Infinity : options.now() + authenticationTimeoutMs;
    this.#assembler = new FrameAssembler(options.buffers, beforeLogin?.requestBytesMax ?? requestBytesMax);
    this.#requests = new RequestPipeline({
      capacity: options.limits.queuedRequestsMax,
      handle: ({ bytes }, turn) =>
        beforeLogin !== undefined || authenticate()
          ? options.handle(bytes, connection, turn)
          : Promise.resolve(undefined),
      onReleased: ({ buffer }) => this.#release(buffer),
      onResponse: (response) => this.#sendResponse(response),
      onRejected: (error) => this.#rejectRequest(error),
    });
    this.#lastTrafficMs = options.now();
  }

  get info(): ConnectionInfo {
    return this.#info;
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  /** Starts serving a paused socket whose bytes arrive at `receive`; `onClosed` is called once. */
  attach(socket: Socket, onClosed: () => void): void {
    this.#socket = socket;
    this.#output = new ResponseWriter(socket, this.options.responses, {
      onSent: (bytes, source) => {
        this.#lastSentMs = this.options.now();
        this.options.onTraffic(0, bytes, source === 'file' ? bytes : 0);
      },
      onDrained: () => this.#onBacklogDrained(),
      onReadFailed: (error) => this.#abortResponse(error),
    });
    socket.on('error', (error) =>
      this.options.logger.debug('client connection failed', { ...this.info, error: error.message }),
    );
    socket.on('end', () => this.#stopAcceptingRequests());
    socket.once('close', () => {
      this.#closing.abort('closed');
      this.#leftover = undefined;
      this.#assembler.abandon();
      this.options.unfinished.update(this, undefined, this.options.now());
      this.#requests.close();
      this.#output?.abandon();
      this.options.onReleased();
      onClosed();
    });
    socket.resume();
  }

  /** Returns the memory for the next read, which is at most as long as the listener's `shared` buffer. */
  nextReadTarget(shared: Buffer): Buffer {
    return this.#assembler.nextTarget(shared);
  }

  /** Processes bytes from the client. `chunk` is not retained. `isFull` says that another read follows at once. */
  receive(chunk: Buffer, isFull = false): void {
    if (this.#draining || this.#isClosed) return;
    this.#receivedBytes += chunk.length;
    this.#lastTrafficMs = this.options.now();
    this.options.onTraffic(chunk.length, 0, 0);
    this.#assembleFrames(chunk);
    this.#fullReadBytes = isFull ? this.#fullReadBytes + chunk.length : 0;
    if (this.#fullReadBytes >= FULL_READ_BYTES_MAX) setImmediate(() => this.#resumeAfterYield());
    this.#updateReading();
  }

  #resumeAfterYield(): void {
    this.#fullReadBytes = 0;
    this.#updateReading();
  }

  /** Completes the in-flight requests, drops the queued ones, then closes the connection. */
  drain(): void {
    this.#leftover = undefined;
    this.#requests.dropWaiting();
    this.#stopAcceptingRequests();
  }

  destroy(): void {
    // A destroyed socket still delivers the bytes that it has read until it has closed.
    this.#draining = true;
    this.#socket?.destroy();
  }

  closeWithReason(reason: string): void {
    this.options.logger.debug('closing a connection', { ...this.info, reason });
    this.destroy();
  }

  /** Resumes reading after `onStarved`, if memory is available now. */
  reconsider(): void {
    this.#updateReading();
  }

  /** Closes the connection if one of its timeouts has expired. */
  enforceTimeouts(): void {
    const { limits, now } = this.options;
    const nowMs = now();
    if (nowMs > this.#authenticationDeadlineMs) return this.closeWithReason('authentication timed out');
    const waitingSinceMs = this.#stalledSinceMs ?? this.#endedAtMs;
    if (
      waitingSinceMs !== undefined &&
      nowMs - Math.max(waitingSinceMs, this.#lastSentMs) > limits.responseStallTimeoutMs
    ) {
      return this.closeWithReason('client does not read its responses');
    }
    if (this.#requests.size > 0 || this.#draining) return;
    if (this.#frameCheck !== undefined) return this.#enforceFrameRate(this.#frameCheck, nowMs);
    const idleMs = nowMs - this.#lastTrafficMs;
    if (this.#receivedBytes === 0 && idleMs > limits.firstByteTimeoutMs) this.closeWithReason('client sent no request');
    else if (idleMs > limits.idleTimeoutMs) this.closeWithReason('idle');
  }

  /** Accepts no more requests, responds to those already accepted, then closes the connection. */
  #stopAcceptingRequests(): void {
    this.#draining = true;
    this.#endWhenIdle();
  }

  #endWhenIdle(): void {
    if (this.#draining && this.#requests.size === 0 && this.#leftover === undefined) this.#end();
  }

  /**
   * Pauses or resumes reading, depending on the request queue, the response backlog and the listener's request memory.
   */
  #updateReading(): void {
    if (this.#isClosed || this.#draining) return;
    const hasTurn = this.#fullReadBytes < FULL_READ_BYTES_MAX;
    const reading = hasTurn && this.#hasMemory() && this.#leftover === undefined && this.#stalledSinceMs === undefined;
    if (reading === this.#reading) return;
    this.#reading = reading;
    if (reading) this.#socket?.resume();
    else this.#socket?.pause();
  }

  /** Whether there is memory to read more. If not, `reconsider` is called once there may be. */
  #hasMemory(): boolean {
    const { limits, buffers, unfinished, onStarved } = this.options;
    if (this.#assembler.midFrame) return unfinished.mayRead(this);
    const isThere = buffers.lentBytes - unfinished.heldBytes <= limits.heldBytesMax;
    if (!isThere) onStarved(this);
    return isThere;
  }

  #enforceFrameRate(check: { readonly atMs: number; readonly receivedBytes: number }, nowMs: number): void {
    const elapsedMs = nowMs - check.atMs;
    if (elapsedMs <= this.options.limits.frameTimeoutMs) return;
    const bytesPerSecond = ((this.#receivedBytes - check.receivedBytes) * 1000) / elapsedMs;
    if (bytesPerSecond < FRAME_RATE_MIN) this.closeWithReason('request too slow');
    else this.#frameCheck = { atMs: nowMs, receivedBytes: this.#receivedBytes };
  }

  #assembleFrames(chunk: Buffer): void {
    const take = (frame: AssembledFrame): boolean => {
      invariant(this.#requests.offer(frame), 'a frame is assembled only if the pipeline has capacity for it');
      return !this.#requests.isFull;
    };
    try {
      // If a read ended on a frame boundary, the pipeline can be full with no leftover bytes, and another read may
      // follow.
      const consumed = this.#requests.isFull ? 0 : this.#assembler.push(chunk, take);
      this.#leftover = consumed < chunk.length ? Buffer.from(chunk.subarray(consumed)) : undefined;
      this.options.unfinished.update(this, this.#assembler.partial, this.#lastTrafficMs);
      this.#frameCheck = this.#assembler.midFrame
        ? (this.#frameCheck ?? { atMs: this.#lastTrafficMs, receivedBytes: this.#receivedBytes })
        : undefined;
    } catch (error) {
      if (!(error instanceof BadFrameSize)) throw error;
      this.options.onBadRequest(this.info, error);
      this.#socket?.pause();
      this.#stopAcceptingRequests();
    }
  }

  /** Splits the leftover bytes into frames once the pipeline is less than half full. */
  #assembleLeftover(): void {
    const leftover = this.#leftover;
    const isHalfFree = !this.#requests.isFull && this.#requests.size * 2 < this.options.limits.queuedRequestsMax;
    if (leftover === undefined || !isHalfFree) return;
    this.#leftover = undefined;
    this.#assembleFrames(leftover);
    this.#updateReading();
  }

  #release(buffer: Buffer): void {
    this.options.buffers.recycle(buffer);
    this.options.onReleased();
  }

  #sendResponse(response: ResponseFrame | undefined): void {
    this.#lastTrafficMs = this.options.now();
    const output = this.#output;
    if (response !== undefined && output !== undefined && this.#endedAtMs === undefined) {
      output.send(response);
      const { responseBacklogBytesMax } = this.options.limits;
      if (output.backlogBytes > responseBacklogBytesMax) output.flush();
      if (output.backlogBytes > responseBacklogBytesMax) this.#awaitBacklog();
    }
    this.#assembleLeftover();
    this.#endWhenIdle();
  }

  /** Pauses request handling and reading until the client has read its responses. */
  #awaitBacklog(): void {
    this.#stalledSinceMs ??= this.options.now();
    this.#requests.pause();
    this.#updateReading();
  }

  #onBacklogDrained(): void {
    if (this.#stalledSinceMs === undefined) return;
    this.#stalledSinceMs = undefined;
    this.#requests.resume();
    this.#updateReading();
  }

  /** Sends the queued responses, then closes the connection. */
  #end(): void {
    if (this.#endedAtMs !== undefined) return;
    this.#endedAtMs = this.options.now();
    this.#output?.end();
  }

  #rejectRequest(error: unknown): void {
    this.options.onBadRequest(this.info, error);
    this.#draining = true;
    this.#leftover = undefined;
    this.#end();
  }

  /** Closes the connection because a partly sent response cannot be completed. */
  #abortResponse(error: unknown): void {
    if (error instanceof InvariantViolation) throw error;
    this.options.onBadRequest(this.info, error);
    this.destroy();
  }
}
