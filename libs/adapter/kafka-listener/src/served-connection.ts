import type { Socket } from 'node:net';
import { invariant, InvariantViolation } from '@milena/model';
import { RequestPipeline, type Logger } from '@milena/platform';
import { AnswerOutput, type AnswerSharing } from './answer-output';
import type { ConnectionLimits } from './connection-limits';
import { BadFrameSize, FrameAssembler, type AssembledFrame } from './frame-assembler';
import type { FrameBuffers } from './frame-buffers';
import type { AnswerFrame, ConnectionInfo, FrameHandler, KafkaConnection } from './kafka-connection';
import { READ_BYTES } from './socket-reader';
import type { UnfinishedRequests } from './unfinished-requests';

/** Slowest pace at which an incomplete request is still waited for, bytes per second. */
const FRAME_PACE_MIN = 1024;

/** Full reads after which the other connections have their turn: the system would hand on 32 of them without a break. */
const FULL_READS_MAX = 4;

/** What one connection is made of. */
export interface ServedConnectionOptions {
  readonly info: ConnectionInfo;
  readonly handle: FrameHandler;
  readonly limits: ConnectionLimits;
  readonly buffers: FrameBuffers;
  /** The requests of all connections that have begun and not ended. */
  readonly unfinished: UnfinishedRequests<ServedConnection>;
  readonly answers: AnswerSharing;
  readonly logger: Logger;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Called after SASL or, without SASL, before each request. False means that a connection limit has closed the socket. */
  readonly authenticate?: () => boolean;
  onTraffic(inBytes: number, outBytes: number): void;
  /** The connection stopped reading because all together hold too many bytes; `reconsider` lets it go on. */
  onStarved(connection: ServedConnection): void;
  /** The connection is closed because of what the client sent. */
  onRefused(connection: ConnectionInfo, error: unknown): void;
  /** A request's buffer was given back. */
  onReleased(): void;
}

/**
 * Serves one client: its bytes are cut into requests, which stand in a bounded pipeline and are answered in order. When that
 * is full, or the client does not take its answers, reading stops.
 */
export class ServedConnection {
  readonly #options: ServedConnectionOptions;
  readonly #assembler: FrameAssembler;
  readonly #requests: RequestPipeline<AssembledFrame, AnswerFrame | undefined>;
  #socket: Socket | undefined;
  #output: AnswerOutput | undefined;
  #reading = true;
  /** No more requests are taken. */
  #draining = false;
  /** When the last answer was handed to the socket; nothing more is sent. */
  #endedAtMs: number | undefined;
  readonly #closing = new AbortController();
  /** Bytes that were read but not cut into frames, because the pipeline was full. */
  #leftover: Buffer | undefined;
  #receivedBytes = 0;
  /** Full reads one after the other. */
  #fullReads = 0;
  #lastTrafficMs: number;
  #loginByMs: number;
  #frameCheck: { readonly atMs: number; readonly receivedBytes: number } | undefined;
  #stalledSinceMs: number | undefined;
  /** When the client made room for another piece of its answers. */
  #lastSentMs = 0;

  constructor(options: ServedConnectionOptions) {
    this.#options = options;
    const { beforeLogin, requestBytesMax } = options.limits;
    const { authenticate = () => true } = options;
    const admit = (): void => {
      this.#loginByMs = Infinity;
      this.#assembler.frameBytesMax = requestBytesMax;
      if (!authenticate()) this.drain();
    };
    const connection: KafkaConnection = {
      ...options.info,
      closed: this.#closing.signal,
      admit,
      dismiss: () => this.drain(),
    };
    this.#loginByMs = options.now() + (beforeLogin?.timeoutMs ?? Infinity);
    this.#assembler = new FrameAssembler(options.buffers, beforeLogin?.requestBytesMax ?? requestBytesMax);
    this.#requests = new RequestPipeline({
      capacity: options.limits.queuedRequestsMax,
      handle: ({ bytes }, turn) =>
        beforeLogin !== undefined || authenticate()
          ? options.handle(bytes, connection, turn)
          : Promise.resolve(undefined),
      onReleased: ({ buffer }) => this.#release(buffer),
      onAnswer: (answer) => this.#answered(answer),
      onRejected: (error) => this.#refuse(error),
    });
    this.#lastTrafficMs = options.now();
  }

  get info(): ConnectionInfo {
    return this.#options.info;
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  /** Starts serving a paused socket whose bytes arrive at `receive`; `onClosed` is called once. */
  attach(socket: Socket, onClosed: () => void): void {
    this.#socket = socket;
    this.#output = new AnswerOutput(socket, this.#options.answers, {
      onSent: (bytes) => {
        this.#lastSentMs = this.#options.now();
        this.#options.onTraffic(0, bytes);
      },
      onAllTaken: () => this.#backlogTaken(),
      onBroken: (error) => this.#breakOff(error),
    });
    socket.on('error', (error) =>
      this.#options.logger.debug('connection broke', { ...this.info, error: error.message }),
    );
    socket.on('end', () => this.#takeNoMore());
    socket.once('close', () => {
      this.#closing.abort('closed');
      this.#leftover = undefined;
      this.#assembler.abandon();
      this.#options.unfinished.note(this, undefined, this.#options.now());
      this.#requests.close();
      this.#output?.abandon();
      this.#options.onReleased();
      onClosed();
    });
    socket.resume();
  }

  /** Bytes from the client; `chunk` is not kept. */
  receive(chunk: Buffer): void {
    if (this.#draining || this.#isClosed) return;
    this.#receivedBytes += chunk.length;
    this.#lastTrafficMs = this.#options.now();
    this.#options.onTraffic(chunk.length, 0);
    this.#cut(chunk);
    this.#fullReads = chunk.length < READ_BYTES ? 0 : this.#fullReads + 1;
    if (this.#fullReads === FULL_READS_MAX) setImmediate(() => this.#readOn());
    this.#regulate();
  }

  #readOn(): void {
    this.#fullReads = 0;
    this.#regulate();
  }

  /** Finishes what is under way, then closes. */
  drain(): void {
    this.#leftover = undefined;
    this.#requests.dropWaiting();
    this.#takeNoMore();
  }

  destroy(): void {
    // Until it has closed, a destroyed socket still hands on what it had read.
    this.#draining = true;
    this.#socket?.destroy();
  }

  /** Closes the connection for a reason that is logged. */
  cutOff(reason: string): void {
    this.#options.logger.debug('closing a connection', { ...this.info, reason });
    this.destroy();
  }

  /** Reads on after `onStarved`, if that is possible now. */
  reconsider(): void {
    this.#regulate();
  }

  /** Closes the connection if one of its time limits has passed. */
  enforceTimeouts(): void {
    const { limits, now } = this.#options;
    const nowMs = now();
    if (nowMs > this.#loginByMs) return this.cutOff('no login');
    const waitingSinceMs = this.#stalledSinceMs ?? this.#endedAtMs;
    if (
      waitingSinceMs !== undefined &&
      nowMs - Math.max(waitingSinceMs, this.#lastSentMs) > limits.responseStallTimeoutMs
    ) {
      return this.cutOff('answers are not taken');
    }
    if (this.#requests.size > 0 || this.#draining) return;
    if (this.#frameCheck !== undefined) return this.#enforceFramePace(this.#frameCheck, nowMs);
    const idleMs = nowMs - this.#lastTrafficMs;
    if (this.#receivedBytes === 0 && idleMs > limits.firstByteTimeoutMs) this.cutOff('nothing was sent');
    else if (idleMs > limits.idleTimeoutMs) this.cutOff('idle');
  }

  /** Answers what was taken before, then closes. */
  #takeNoMore(): void {
    this.#draining = true;
    this.#endWhenAnswered();
  }

  #endWhenAnswered(): void {
    if (this.#draining && this.#requests.size === 0 && this.#leftover === undefined) this.#end();
  }

  /** Reads on or not, as the queue, the answers not taken and the memory held by all connections demand. */
  #regulate(): void {
    if (this.#isClosed || this.#draining) return;
    const hasTurn = this.#fullReads < FULL_READS_MAX;
    const reading = hasTurn && this.#hasMemory() && this.#leftover === undefined && this.#stalledSinceMs === undefined;
    if (reading === this.#reading) return;
    this.#reading = reading;
    if (reading) this.#socket?.resume();
    else this.#socket?.pause();
  }

  /** Whether there is memory for what comes next. If not, the connection is told when to look again. */
  #hasMemory(): boolean {
    const { limits, buffers, unfinished, onStarved } = this.#options;
    if (this.#assembler.midFrame) return unfinished.mayReadOn(this);
    const isThere = buffers.lentBytes - unfinished.heldBytes <= limits.heldBytesMax;
    if (!isThere) onStarved(this);
    return isThere;
  }

  #enforceFramePace(check: { readonly atMs: number; readonly receivedBytes: number }, nowMs: number): void {
    const elapsedMs = nowMs - check.atMs;
    if (elapsedMs <= this.#options.limits.frameTimeoutMs) return;
    const pace = ((this.#receivedBytes - check.receivedBytes) * 1000) / elapsedMs;
    if (pace < FRAME_PACE_MIN) this.cutOff('request too slow');
    else this.#frameCheck = { atMs: nowMs, receivedBytes: this.#receivedBytes };
  }

  #cut(chunk: Buffer): void {
    const take = (frame: AssembledFrame): boolean => {
      invariant(this.#requests.offer(frame), 'a request is cut off only when there is room for it');
      return !this.#requests.isFull;
    };
    try {
      // When a read ended where a frame does, the pipeline is full with nothing left over, and another read may come.
      const consumed = this.#requests.isFull ? 0 : this.#assembler.push(chunk, take);
      this.#leftover = consumed < chunk.length ? Buffer.from(chunk.subarray(consumed)) : undefined;
      this.#options.unfinished.note(this, this.#assembler.partial, this.#lastTrafficMs);
      this.#frameCheck = this.#assembler.midFrame
        ? (this.#frameCheck ?? { atMs: this.#lastTrafficMs, receivedBytes: this.#receivedBytes })
        : undefined;
    } catch (error) {
      if (!(error instanceof BadFrameSize)) throw error;
      this.#options.onRefused(this.info, error);
      this.#socket?.pause();
      this.#takeNoMore();
    }
  }

  /** Cuts on where the pipeline was full, once half of it is free. */
  #cutLeftover(): void {
    const leftover = this.#leftover;
    const isHalfFree = !this.#requests.isFull && this.#requests.size * 2 < this.#options.limits.queuedRequestsMax;
    if (leftover === undefined || !isHalfFree) return;
    this.#leftover = undefined;
    this.#cut(leftover);
    this.#regulate();
  }

  #release(buffer: Buffer): void {
    this.#options.buffers.giveBack(buffer);
    this.#options.onReleased();
  }

  #answered(answer: AnswerFrame | undefined): void {
    this.#lastTrafficMs = this.#options.now();
    const output = this.#output;
    if (answer !== undefined && output !== undefined && this.#endedAtMs === undefined) {
      output.send(answer);
      const { responseBacklogBytesMax } = this.#options.limits;
      if (output.backlogBytes > responseBacklogBytesMax) output.flush();
      if (output.backlogBytes > responseBacklogBytesMax) this.#awaitBacklog();
    }
    this.#cutLeftover();
    this.#endWhenAnswered();
  }

  /** Begins no request and reads nothing until the client has taken its answers. */
  #awaitBacklog(): void {
    this.#stalledSinceMs ??= this.#options.now();
    this.#requests.pause();
    this.#regulate();
  }

  #backlogTaken(): void {
    if (this.#stalledSinceMs === undefined) return;
    this.#stalledSinceMs = undefined;
    this.#requests.resume();
    this.#regulate();
  }

  /** Sends what was answered, then closes. */
  #end(): void {
    if (this.#endedAtMs !== undefined) return;
    this.#endedAtMs = this.#options.now();
    this.#output?.end();
  }

  #refuse(error: unknown): void {
    this.#options.onRefused(this.info, error);
    this.#draining = true;
    this.#leftover = undefined;
    this.#end();
  }

  /** An answer that has begun cannot be completed. */
  #breakOff(error: unknown): void {
    if (error instanceof InvariantViolation) throw error;
    this.#options.onRefused(this.info, error);
    this.destroy();
  }
}
