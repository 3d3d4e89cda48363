import { MalformedInput } from '@milena/bytes';
import { statusOf, type ChannelFailure, type ChannelStream, type StreamHandlers } from '../channel';
import { MemoryWire, type WireRules } from './memory-wire';

/** One incarnation of a simulated process, from joining the network until it crashes. */
export interface ProcessIncarnation {
  readonly host: string;
  alive: boolean;
}

/** A delivered message, for the trace and the hash of a simulation run. */
export interface Delivery {
  readonly from: string;
  readonly to: string;
  readonly method: string;
  readonly bytes: Uint8Array;
}

/** The part of the memory network that a `MemoryExchange` uses. */
export interface ExchangeRules extends WireRules {
  /** Limit on the unsent bytes in one direction, above which a stream is cancelled. A single message may be larger. */
  readonly maxQueuedBytes: number;
  /** Called just before a host sends. Crashing the host in this callback prevents the send. */
  sending(from: string): void;
  /** Runs `run` now or, if the host is paused, when it resumes. */
  whenAwake(host: string, run: () => void): void;
  /** Whether the message about to be sent is lost. */
  isLost(): boolean;
  delivered(delivery: Delivery): void;
}

const RESET: ChannelFailure = { reason: 'reset', message: 'connection reset' };
const CANCELLED: ChannelFailure = { reason: 'cancelled', message: 'cancelled' };

/**
 * One simulated RPC or stream between a caller and a server: a wire in each direction, and the handlers on both sides.
 */
export class MemoryExchange {
  readonly #up: MemoryWire;
  readonly #down: MemoryWire;
  #caller: StreamHandlers | undefined;
  #server: StreamHandlers | undefined;
  #serverIncarnation: ProcessIncarnation | undefined;
  #callerSends = true;
  #serverSends = true;

  constructor(
    readonly rules: ExchangeRules,
    readonly method: string,
    readonly callerIncarnation: ProcessIncarnation,
    readonly serverHost: string,
    caller: StreamHandlers,
    /** Called when both sides have closed. */
    readonly onDone: () => void,
  ) {
    this.#caller = caller;
    this.#up = new MemoryWire(rules, callerIncarnation.host, serverHost);
    this.#down = new MemoryWire(rules, serverHost, callerIncarnation.host);
  }

  get serverIncarnation(): ProcessIncarnation | undefined {
    return this.#serverIncarnation;
  }

  /** Sends the message that opens the call. `accept` runs on the server when it arrives. */
  open(needsBothWays: boolean, accept: () => void): void {
    this.#up.send({ bytes: 0, needsBothWays, deliver: accept });
  }

  /**
   * Records that a server process accepted the call. `server` receives the caller's further messages; it is undefined
   * for a unary call.
   */
  accepted(incarnation: ProcessIncarnation, server?: StreamHandlers): void {
    this.#serverIncarnation = incarnation;
    this.#server = server;
  }

  /** The sending half of the caller. */
  readonly callerStream: ChannelStream = {
    lend: undefined,
    sendParts: undefined,
    send: (message) => {
      this.rules.sending(this.callerIncarnation.host);
      if (this.#callerSends && this.callerIncarnation.alive) this.#sendUp(message);
    },
    end: () => {
      if (!this.#callerSends) return;
      this.#callerSends = false;
      this.#up.send({ bytes: 0, deliver: () => this.#closeServer(undefined) });
    },
    cancel: () => this.cancelByCaller(CANCELLED),
  };

  /** The sending half of the server. */
  readonly serverStream: ChannelStream = {
    lend: undefined,
    sendParts: undefined,
    send: (message) => {
      this.rules.sending(this.serverHost);
      if (this.#serverSends && this.#serverIncarnation?.alive === true) this.#sendDown(message);
    },
    end: () => {
      this.#later(() => this.#closeServer(undefined));
      this.complete(undefined);
    },
    cancel: () => this.cancelByServer(CANCELLED),
  };

  /** Ends the call from the server with its final status, which the caller receives after all earlier messages. */
  complete(failure: ChannelFailure | undefined): void {
    if (!this.#serverSends) return;
    this.#serverSends = false;
    this.#down.send({ bytes: 0, deliver: () => this.closeCaller(failure) });
  }

  /** Ends the call from the caller's side, whose handlers see `failure`. */
  cancelByCaller(failure: ChannelFailure): void {
    this.#callerSends = false;
    const caller = this.#caller;
    if (caller === undefined) return;
    this.#caller = { onMessage() {}, onClosed: (reason) => caller.onClosed(reason) };
    this.#up.send({ bytes: 0, deliver: () => this.#closeServer(CANCELLED) });
    this.#later(() => this.closeCaller(failure));
  }

  /** Ends the call from the server's side, whose handlers see `failure`; the caller sees `reported`. */
  cancelByServer(failure: ChannelFailure, reported: ChannelFailure = RESET): void {
    const server = this.#server;
    if (server !== undefined) this.#server = { onMessage() {}, onClosed: (reason) => server.onClosed(reason) };
    this.#later(() => this.#closeServer(failure));
    this.complete(reported);
  }

  /** Simulates a broken connection: in-flight messages are lost, and each side notices after its own delay. */
  reset(): void {
    this.#up.clear();
    this.#down.clear();
    this.#callerSends = false;
    this.#serverSends = false;
    this.rules.timers.after(this.rules.latencyMs(), () => this.closeCaller(RESET));
    this.rules.timers.after(this.rules.latencyMs(), () => this.#closeServer(RESET));
  }

  /**
   * Handles the crash of the process on one side. Messages that it already sent still arrive, and then the other side
   * sees a reset.
   */
  processDied(incarnation: ProcessIncarnation): void {
    if (incarnation === this.callerIncarnation) {
      this.#up.send({ bytes: 0, deliver: () => this.#closeServer(RESET) });
      this.closeCaller(RESET);
    }
    if (incarnation === this.#serverIncarnation) {
      this.complete(RESET);
      this.#closeServer(RESET);
    }
  }

  /** Notifies the caller, at most once, that the call has ended. */
  closeCaller(failure: ChannelFailure | undefined): void {
    const caller = this.#caller;
    this.#caller = undefined;
    this.#callerSends = false;
    if (caller === undefined) return;
    if (this.#server === undefined) this.onDone();
    this.rules.whenAwake(this.callerIncarnation.host, () => {
      if (this.callerIncarnation.alive) caller.onClosed(failure);
    });
  }

  #closeServer(failure: ChannelFailure | undefined): void {
    const server = this.#server;
    this.#server = undefined;
    if (failure !== undefined) this.#serverSends = false;
    if (server === undefined) return;
    if (this.#caller === undefined) this.onDone();
    this.rules.whenAwake(this.serverHost, () => {
      if (this.#serverIncarnation?.alive === true) server.onClosed(failure);
    });
  }

  #sendUp(message: Uint8Array): void {
    if (this.rules.isLost()) return this.reset();
    const { from, to, queuedBytes } = this.#up;
    if (queuedBytes > 0 && queuedBytes + message.length > this.rules.maxQueuedBytes)
      return this.cancelByCaller(this.#tooMuchQueued());
    this.#up.send({
      bytes: message.length,
      deliver: () => {
        if (this.#server === undefined || this.#serverIncarnation?.alive !== true) return;
        const bytes = Buffer.from(message);
        this.rules.delivered({ from, to, method: this.method, bytes });
        try {
          this.#server.onMessage(bytes);
        } catch (error) {
          if (!(error instanceof MalformedInput)) throw error;
          this.cancelByServer(CANCELLED, invalidRequest(error));
        }
      },
    });
  }

  #sendDown(message: Uint8Array): void {
    if (this.rules.isLost()) return this.reset();
    const { from, to, queuedBytes } = this.#down;
    if (queuedBytes > 0 && queuedBytes + message.length > this.rules.maxQueuedBytes)
      return this.cancelByServer(this.#tooMuchQueued());
    this.#down.send({
      bytes: message.length,
      deliver: () => {
        if (this.#caller === undefined || !this.callerIncarnation.alive) return;
        const bytes = Buffer.from(message);
        this.rules.delivered({ from, to, method: this.method, bytes });
        try {
          this.#caller.onMessage(bytes);
        } catch (error) {
          if (!(error instanceof MalformedInput)) throw error;
          this.cancelByCaller({ reason: 'cancelled', message: error.message });
        }
      },
    });
  }

  #tooMuchQueued(): ChannelFailure {
    return { reason: 'cancelled', message: `the send queue exceeds ${this.rules.maxQueuedBytes} bytes` };
  }

  #later(run: () => void): void {
    this.rules.timers.after(0, run);
  }
}

/** The failure that a caller receives if the server cannot parse its message. */
export function invalidRequest({ message }: MalformedInput): ChannelFailure {
  return statusOf({ code: 'INVALID_REQUEST', message });
}
