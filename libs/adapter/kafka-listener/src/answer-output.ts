import type { Socket } from 'node:net';
import type { LateBytes } from '@milena/bytes';
import { invariant } from '@milena/model';
import type { FrameBuffers } from './frame-buffers';
import type { AnswerFrame } from './kafka-connection';
import type { SendTurns } from './send-turns';

/** What is handed to a socket at one time, and so all that a client which does not read costs. */
const PIECE_BYTES = 128 * 1024;
/** Pieces of a client that reads on grow to this, which saves a quarter of the processor, while all together take so little. */
const LARGE_PIECES = { bytes: 1024 * 1024, bytesMax: 8 * 1024 * 1024 } as const;
/** Once pieces take this much together, further ones are small. */
const PIECES_BYTES_MAX = 64 * 1024 * 1024;
const SMALL_PIECE_BYTES = 16 * 1024;

/** What the outputs of a listener share. */
export interface AnswerSharing {
  readonly buffers: FrameBuffers;
  readonly turns: SendTurns;
}

/** What an output tells its connection. */
export interface AnswerOutputEvents {
  /** So many bytes were handed to the system. */
  onSent(bytes: number): void;
  /** The client has taken everything. */
  onAllTaken(): void;
  /** Bytes that were promised cannot be read any more: what follows on this connection would make no sense. */
  onBroken(error: unknown): void;
}

/**
 * The answers on their way to one client, in order. They are gathered into pieces of which the socket has one at a time;
 * what is late is read when its piece is due. Answers of one tick leave in one piece if they fit.
 */
export class AnswerOutput {
  readonly #socket: Socket;
  readonly #buffers: FrameBuffers;
  readonly #turns: SendTurns;
  readonly #events: AnswerOutputEvents;
  readonly #waiting: (Buffer | LateBytes)[] = [];
  #waitingBytes = 0;
  /** Bytes of the first that waits which were sent. */
  #sentOfFirst = 0;
  #handedBytes = 0;
  #isScheduled = false;
  /** The piece that the socket has not passed on yet. */
  #underWay: { readonly buffer: Buffer } | undefined;
  #isEnding = false;

  constructor(socket: Socket, { buffers, turns }: AnswerSharing, events: AnswerOutputEvents) {
    this.#socket = socket;
    this.#buffers = buffers;
    this.#turns = turns;
    this.#events = events;
  }

  /** Bytes the client has not taken. */
  get backlogBytes(): number {
    return this.#waitingBytes + this.#socket.writableLength;
  }

  send(answer: AnswerFrame): void {
    const parts = Buffer.isBuffer(answer) ? [answer] : answer;
    let length = 0;
    for (const part of parts) length += part.length;
    const prefix = Buffer.allocUnsafe(4);
    prefix.writeInt32BE(length);
    this.#waiting.push(prefix, ...parts);
    this.#waitingBytes += length + 4;
    this.#flushSoon();
  }

  /** Hands to the socket what it takes now. Small answers go at once, large ones when it is their turn. */
  flush(): void {
    while (this.#waitingBytes > 0 && this.#underWay === undefined && this.#socket.writable) {
      const isSmall = this.#waitingBytes <= SMALL_PIECE_BYTES;
      if (!isSmall && !this.#turns.mayGo(this)) return;
      const piece = this.#nextPiece();
      if (piece === undefined) return;
      this.#write(piece);
    }
    if (this.#waitingBytes > 0) return;
    if (this.#isEnding) this.#socket.destroySoon();
    if (this.#underWay === undefined) this.#events.onAllTaken();
  }

  /** Closes the socket behind what was sent. */
  end(): void {
    this.#isEnding = true;
    this.flush();
  }

  /** Forgets what was not sent, because the socket is closed. */
  abandon(): void {
    this.#waiting.length = 0;
    this.#waitingBytes = 0;
    this.#release();
  }

  #flushSoon(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    process.nextTick(() => {
      this.#isScheduled = false;
      this.flush();
    });
  }

  #pieceBytesMax(): number {
    const { lentBytes } = this.#buffers;
    if (lentBytes < LARGE_PIECES.bytesMax && this.#handedBytes >= LARGE_PIECES.bytes) return LARGE_PIECES.bytes;
    return lentBytes < PIECES_BYTES_MAX ? PIECE_BYTES : SMALL_PIECE_BYTES;
  }

  #nextPiece(): Buffer | undefined {
    const length = Math.min(this.#pieceBytesMax(), this.#waitingBytes);
    this.#handedBytes += length;
    const buffer = this.#buffers.lend(length);
    this.#underWay = { buffer };
    const piece = buffer.subarray(0, length);
    try {
      this.#fill(piece);
      return piece;
    } catch (error) {
      this.abandon();
      this.#events.onBroken(error);
      return undefined;
    }
  }

  #fill(piece: Buffer): void {
    for (let at = 0; at < piece.length;) {
      const first = this.#waiting[0];
      invariant(first !== undefined, 'as many bytes wait as were counted');
      const from = this.#sentOfFirst;
      const count = Math.min(first.length - from, piece.length - at);
      if (Buffer.isBuffer(first)) first.copy(piece, at, from, from + count);
      else first.read(piece.subarray(at, at + count), from);
      at += count;
      this.#sentOfFirst += count;
      if (this.#sentOfFirst < first.length) break;
      this.#waiting.shift();
      this.#sentOfFirst = 0;
    }
    this.#waitingBytes -= piece.length;
  }

  #write(piece: Buffer): void {
    const written = this.#underWay;
    this.#socket.write(piece, () => {
      if (this.#underWay !== written) return;
      this.#release();
      this.flush();
    });
    this.#events.onSent(piece.length);
    // The system had room for all of it, so that the next piece can use the same memory while it is hot.
    if (this.#socket.writableLength === 0) this.#release();
  }

  #release(): void {
    if (this.#underWay !== undefined) this.#buffers.giveBack(this.#underWay.buffer);
    this.#underWay = undefined;
  }
}
