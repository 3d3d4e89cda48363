import type { Socket } from 'node:net';
import fc from 'fast-check';
import { silentLogger } from '@milena/platform';
import { ScriptedPeer } from '@milena/platform/testing';
import { DEFAULT_CONNECTION_LIMITS } from './connection-limits';
import { FrameBufferPool } from './frame-buffer-pool';
import { ServedConnection, type ServedConnectionOptions } from './served-connection';
import { SendScheduler } from './send-scheduler';
import { attachStream, READ_BYTES } from './socket-reader';
import { PartialRequestTracker } from './partial-request-tracker';

const HELD_BYTES_MAX = 1000;

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Default connection options, for those that the specs do not examine. */
function servedConnectionOptions(): Omit<ServedConnectionOptions, 'handle'> {
  return {
    info: { id: 1, listenerName: 'PLAINTEXT', remoteAddress: 'client:1', principal: 'User:ANONYMOUS' },
    limits: DEFAULT_CONNECTION_LIMITS,
    buffers: new FrameBufferPool(),
    unfinished: new PartialRequestTracker(DEFAULT_CONNECTION_LIMITS),
    responses: { buffers: new FrameBufferPool(), turns: new SendScheduler(() => 0) },
    logger: silentLogger,
    now: () => 0,
    onTraffic() {},
    onStarved() {},
    onBadRequest() {},
    onReleased() {},
    authenticate: undefined,
  };
}

/**
 * The possible next steps: a read, the response to the first or last in-flight request, the client reading responses,
 * or other connections taking or releasing memory.
 */
const steps = ['send', 'send', 'send', 'respond', 'respond last', 'take', 'starve', 'feed'] as const;
type Step = (typeof steps)[number];

const scenario = fc.record({
  /** For each request: its size, and whether the next request may start before this one has completed. */
  requested: fc.array(fc.tuple(fc.integer({ min: 2, max: 60 }), fc.boolean()), { minLength: 1, maxLength: 60 }),
  reads: fc.array(fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 300 })), { minLength: 1, maxLength: 8 }),
  queuedRequestsMax: fc.integer({ min: 1, max: 6 }),
  responseBacklogBytesMax: fc.constantFrom(10, 200, 100_000),
  highWaterMarkBytes: fc.constantFrom(1, 100, 100_000),
  script: fc.array(fc.constantFrom(...steps), { maxLength: 200 }),
});
type Scenario = typeof scenario extends fc.Arbitrary<infer T> ? T : never;

/**
 * A fixture with a connection whose requests the test completes, and a listener that resumes it when memory is free.
 */
class Fixture {
  readonly requests: readonly string[];
  readonly peer: ScriptedPeer;
  readonly #buffers = new FrameBufferPool();
  readonly #pending: (() => void)[] = [];
  readonly #takenByOthers: Buffer[] = [];
  #isStarved = false;

  constructor({ requested, reads, highWaterMarkBytes, ...limits }: Omit<Scenario, 'script'>) {
    this.requests = requested.map(([size, overlaps], index) => `${overlaps ? 'o' : 's'}${index}`.padEnd(size, '.'));
    this.peer = new ScriptedPeer({ requests: this.requests, reads, highWaterMarkBytes });
    const connection = new ServedConnection({
      ...servedConnectionOptions(),
      handle: (frame, _, turn) => {
        const responded = new Promise<Buffer>((resolve) =>
          this.#pending.push(() => resolve(Buffer.from(`response to ${frame.toString()}`))),
        );
        if (frame.toString().startsWith('o')) turn.passOn();
        return responded;
      },
      limits: { ...DEFAULT_CONNECTION_LIMITS, ...limits, heldBytesMax: HELD_BYTES_MAX },
      buffers: this.#buffers,
      onStarved: () => (this.#isStarved = true),
      onReleased: () => this.#relieve(),
      onBadRequest: (_, error) => {
        throw error;
      },
    });
    this.#relieve = () => {
      if (!this.#isStarved || this.#buffers.lentBytes > HELD_BYTES_MAX) return;
      this.#isStarved = false;
      connection.reconsider();
    };
    const socket = this.peer.socket as unknown as Socket;
    connection.attach(
      attachStream(socket, (chunk) => connection.receive(chunk)),
      () => {},
    );
  }

  #relieve: () => void;

  step(step: Step): boolean {
    switch (step) {
      case 'send':
        return this.peer.sendNext();
      case 'take':
        return this.peer.takeNext();
      case 'respond':
      case 'respond last': {
        const response = step === 'respond' ? this.#pending.shift() : this.#pending.pop();
        response?.();
        return response !== undefined;
      }
      case 'starve':
        return this.#takenByOthers.push(this.#buffers.lend(HELD_BYTES_MAX + 1)) > 0;
      case 'feed': {
        const buffer = this.#takenByOthers.pop();
        if (buffer !== undefined) this.#buffers.recycle(buffer);
        this.#relieve();
        return buffer !== undefined;
      }
    }
  }
}

describe('a served connection', () => {
  it('responds to every request in order and keeps reading, for any interleaving of reads, responses and memory pressure', async () => {
    await fc.assert(
      fc.asyncProperty(scenario, async ({ script, ...setting }) => {
        const fixture = new Fixture(setting);
        for (const step of script) {
          fixture.step(step);
          await turn();
        }
        const last = ['send', 'respond', 'take', 'feed'] as const;
        for (let idle = 0; idle < 3; idle++) {
          for (const step of last) if (fixture.step(step)) idle = 0;
          await turn();
        }
        expect(fixture.peer.responses()).toEqual(fixture.requests.map((request) => `response to ${request}`));
        expect(fixture.peer.socket.isPaused()).toBe(false);
      }),
      { seed: 15, numRuns: 300 },
    );
  });

  it('yields to other connections while it reads a large request', async () => {
    const peer = new ScriptedPeer({ requests: [], reads: [0], highWaterMarkBytes: 1 });
    const connection = new ServedConnection({ ...servedConnectionOptions(), handle: () => Promise.resolve(undefined) });
    const socket = peer.socket as unknown as Socket;
    connection.attach(socket, () => {});
    const size = Buffer.alloc(4);
    size.writeInt32BE(50 * READ_BYTES);
    connection.receive(size);
    let reads = 0;
    for (; !socket.isPaused(); reads += 1) connection.receive(Buffer.alloc(READ_BYTES), true);
    expect(reads).toBeLessThan(10);
    await turn();
    expect(socket.isPaused()).toBe(false);
  });

  it('is closed when its client stops reading, but not while the client reads a large response slowly', async () => {
    const peer = new ScriptedPeer({ requests: ['all'], reads: [0], highWaterMarkBytes: 1 });
    let nowMs = 0;
    const connection = new ServedConnection({
      ...servedConnectionOptions(),
      handle: () => Promise.resolve(Buffer.alloc(1024 * 1024)),
      limits: { ...DEFAULT_CONNECTION_LIMITS, responseStallTimeoutMs: 100 },
      now: () => nowMs,
    });
    const socket = peer.socket as unknown as Socket;
    connection.attach(
      attachStream(socket, (chunk) => connection.receive(chunk)),
      () => {},
    );
    peer.sendNext();
    const waitAndSee = async (): Promise<boolean> => {
      await turn();
      nowMs += 90;
      connection.enforceTimeouts();
      return socket.destroyed;
    };
    for (let piece = 0; piece < 5; piece += 1) {
      expect(await waitAndSee()).toBe(false);
      expect(peer.takeNext()).toBe(true);
    }
    expect([await waitAndSee(), await waitAndSee()]).toEqual([false, true]);
  });
});
