import type { Socket } from 'node:net';
import type { AdmittedConnection } from '@milena/connection-admission';
import type { Logger } from '@milena/platform';
import type { ListenerLimits } from './listener-limits';
import { BadPacketLength, PacketAssembler, SocketOutput } from '@milena/packet-sockets';
import type { ClientSocket, PacketHandler, ZookeeperHandler } from './zookeeper-handler';

/** Maximum number of packets handled for one socket before yielding to the event loop. */
const PACKETS_PER_TURN = 64;
/** Minimum transfer rate in bytes per second for a partial packet to stay exempt from the packet timeout. */
const PACKET_RATE_MIN = 1024;
const FIRST_BYTES = 4;

export interface AcceptedConnectionOptions {
  readonly remoteAddress: string;
  readonly principal?: string | undefined;
  readonly admitted: AdmittedConnection;
  readonly requiresSasl: boolean;
  readonly handler: ZookeeperHandler;
  readonly limits: ListenerLimits;
  readonly logger: Logger;
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  onTraffic(inBytes: number, outBytes: number): void;
  onClosed(): void;
}

/**
 * Server side of one connection. The first four bytes decide whether it carries a four-letter word or a client's
 * packets, which go to the handler one at a time. Reading pauses while a request is in progress or the client is not
 * reading its responses.
 */
export class AcceptedConnection implements ClientSocket {
  readonly remoteAddress: string;
  readonly principal: string | undefined;
  readonly #assembler: PacketAssembler;
  readonly #output: SocketOutput;
  #first: Buffer | undefined = Buffer.alloc(0);
  #client: PacketHandler | undefined;
  /** Bytes read from the socket but not yet split into packets. */
  #leftover: Buffer | undefined;
  #hasPackets = false;
  #isBusy = false;
  #endedAtMs: number | undefined;
  #stalledSinceMs: number | undefined;
  #packetBegun: { readonly atMs: number; readonly receivedBytes: number } | undefined;
  #receivedBytes = 0;
  readonly #openedAtMs: number;

  constructor(
    private readonly socket: Socket,
    private readonly options: AcceptedConnectionOptions,
  ) {
    this.remoteAddress = options.remoteAddress;
    this.principal = options.principal;
    this.#openedAtMs = options.now();
    this.#assembler = new PacketAssembler(options.limits.packetBytesMax);
    this.#output = new SocketOutput(socket, (bytes) => options.onTraffic(0, bytes));
    socket.on('data', (chunk) => this.#receive(chunk));
    socket.on('error', (error) =>
      options.logger.debug('zookeeper client connection failed', this.#logFields(error.message)),
    );
    socket.on('end', () => this.close());
    socket.on('drain', () => this.#drained());
    socket.once('close', () => {
      this.#endedAtMs ??= options.now();
      this.#leftover = undefined;
      this.#client?.closed();
      options.onClosed();
    });
  }

  authenticate(): void {
    if (!this.options.admitted.authenticate('client')) this.destroy();
  }

  send(packet: Buffer): void {
    if (this.#endedAtMs !== undefined) return;
    this.#output.send(packet);
    if (this.#output.backlogBytes > this.options.limits.unsentBytesMax) this.#disconnect('send buffer limit exceeded');
  }

  /**
   * Flushes pending output, then sends FIN. Further input is read and discarded, because unread bytes would turn the
   * FIN into a TCP reset.
   */
  close(): void {
    if (this.#endedAtMs !== undefined) return;
    this.#output.flush();
    this.#endedAtMs = this.options.now();
    this.#leftover = undefined;
    this.socket.end();
    this.socket.resume();
  }

  destroy(): void {
    // A destroyed socket still emits buffered data until it has closed.
    this.#endedAtMs ??= this.options.now();
    this.socket.destroy();
  }

  /** Destroys the connection if one of its timeouts has expired. */
  enforceTimeouts(): void {
    const { limits, now } = this.options;
    const nowMs = now();
    if (this.#endedAtMs !== undefined) {
      if (nowMs - this.#endedAtMs > limits.lingerMs) this.destroy();
    } else if (this.#stalledSinceMs !== undefined && nowMs - this.#stalledSinceMs > limits.stallTimeoutMs) {
      this.#disconnect('client is not reading responses');
    } else if (this.#first !== undefined && nowMs - this.#openedAtMs > limits.firstBytesTimeoutMs) {
      this.#disconnect('timed out waiting for the first bytes');
    } else if (this.#packetBegun !== undefined) {
      this.#enforceMinRate(this.#packetBegun, nowMs);
    }
  }

  #receive(chunk: Buffer): void {
    if (this.#endedAtMs !== undefined) return;
    this.#receivedBytes += chunk.length;
    this.options.onTraffic(chunk.length, 0);
    if (this.#first === undefined) return this.#splitPackets(chunk);
    const first = this.#first.length === 0 ? chunk : Buffer.concat([this.#first, chunk]);
    if (first.length < FIRST_BYTES) {
      this.#first = Buffer.from(first);
      return;
    }
    this.#first = undefined;
    const word = this.options.handler.parseFourLetterWord(first);
    if (word !== undefined) return this.#respondToWord(word);
    this.#client = this.options.handler.accept(this);
    this.#splitPackets(first);
  }

  #respondToWord(word: string): void {
    const text = this.options.handler.runFourLetterWord(word, this.remoteAddress);
    this.options.onTraffic(0, Buffer.byteLength(text));
    this.#endedAtMs = this.options.now();
    this.socket.end(text);
  }

  #splitPackets(chunk: Buffer): void {
    let left = PACKETS_PER_TURN;
    try {
      const consumed = this.#assembler.push(chunk, (packet) => {
        this.#handle(packet);
        left -= 1;
        return left > 0 && this.#canContinue();
      });
      this.#leftover = consumed < chunk.length && this.#endedAtMs === undefined ? chunk.subarray(consumed) : undefined;
    } catch (error) {
      if (!(error instanceof BadPacketLength)) throw error;
      // A bad length before the handshake means another protocol, such as HTTP or TLS, which no limit would admit.
      if (this.#hasPackets && error.declaredBytes > 0)
        this.options.handler.limitExceeded('packetSize', this.remoteAddress);
      return this.#disconnect(error.message);
    }
    this.#notePacketBegun();
    if (this.#leftover !== undefined && this.#canContinue()) setImmediate(() => this.#continueReading());
    this.#applyBackpressure();
  }

  #handle(packet: Buffer): void {
    this.#hasPackets = true;
    if (!this.options.requiresSasl) this.authenticate();
    if (this.#endedAtMs !== undefined) return;
    const responding = this.#client?.receive(packet);
    if (responding === undefined) return;
    this.#isBusy = true;
    void responding.then(() => {
      this.#isBusy = false;
      this.#continueReading();
    });
  }

  #canContinue(): boolean {
    if (this.#output.backlogBytes > this.options.limits.backlogBytesMax) {
      this.#output.flush();
      if (this.socket.writableNeedDrain) this.#stalledSinceMs ??= this.options.now();
    }
    return !this.#isBusy && this.#endedAtMs === undefined && this.#stalledSinceMs === undefined;
  }

  #continueReading(): void {
    const leftover = this.#leftover;
    if (!this.#canContinue()) return;
    this.#leftover = undefined;
    if (leftover !== undefined) this.#splitPackets(leftover);
    else this.#applyBackpressure();
  }

  #drained(): void {
    if (this.#stalledSinceMs === undefined) return;
    this.#stalledSinceMs = undefined;
    this.#continueReading();
  }

  /** Applies backpressure: reads only while all earlier input is handled and the client keeps up with the output. */
  #applyBackpressure(): void {
    if (this.#endedAtMs !== undefined) return;
    if (this.#leftover === undefined && this.#canContinue()) this.socket.resume();
    else this.socket.pause();
  }

  #notePacketBegun(): void {
    this.#packetBegun =
      this.#assembler.isMidPacket && this.#leftover === undefined
        ? (this.#packetBegun ?? { atMs: this.options.now(), receivedBytes: this.#receivedBytes })
        : undefined;
  }

  #enforceMinRate(begun: { readonly atMs: number; readonly receivedBytes: number }, nowMs: number): void {
    const elapsedMs = nowMs - begun.atMs;
    if (elapsedMs <= this.options.limits.packetTimeoutMs) return;
    const bytesPerSecond = ((this.#receivedBytes - begun.receivedBytes) * 1000) / elapsedMs;
    if (bytesPerSecond < PACKET_RATE_MIN) this.#disconnect('timed out receiving a packet');
    else this.#packetBegun = { atMs: nowMs, receivedBytes: this.#receivedBytes };
  }

  #disconnect(reason: string): void {
    this.options.logger.debug('closing a zookeeper client connection', this.#logFields(reason));
    this.destroy();
  }

  #logFields(reason: string): Readonly<Record<string, unknown>> {
    return { client: this.remoteAddress, reason };
  }
}
