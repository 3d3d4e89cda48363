import type { Socket } from 'node:net';
import fc from 'fast-check';
import { silentLogger } from '@milena/platform';
import { ScriptedPeer } from '@milena/platform/testing';
import { AcceptedConnection } from './accepted-connection';
import { DEFAULT_LISTENER_LIMITS } from './listener-limits';
import type { ClientSocket } from './zookeeper-handler';

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Possible next steps: the client sends, the handler completes a pending request, the client reads responses. */
const steps = ['send', 'send', 'respond', 'take'] as const;
type Step = (typeof steps)[number];

const scenario = fc.record({
  /** For each packet: its size, and whether the handler responds synchronously. */
  packets: fc.array(fc.tuple(fc.integer({ min: 4, max: 60 }), fc.boolean()), { minLength: 1, maxLength: 150 }),
  reads: fc.array(fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 4_000 })), { minLength: 1, maxLength: 8 }),
  backlogBytesMax: fc.constantFrom(0, 200, 100_000),
  highWaterMarkBytes: fc.constantFrom(1, 100, 100_000),
  script: fc.array(fc.constantFrom(...steps), { maxLength: 150 }),
});
type Scenario = typeof scenario extends fc.Arbitrary<infer T> ? T : never;

/** A connection whose handler responds either synchronously or on demand, as configured per packet. */
class ConnectionFixture {
  readonly requests: readonly string[];
  readonly peer: ScriptedPeer;
  readonly #pending: (() => void)[] = [];

  constructor({ packets, reads, backlogBytesMax, highWaterMarkBytes }: Omit<Scenario, 'script'>) {
    this.requests = packets.map(([size, isSlow], index) => `${isSlow ? 's' : 'f'}${index}`.padEnd(size, '.'));
    this.peer = new ScriptedPeer({ requests: this.requests, reads, highWaterMarkBytes });
    new AcceptedConnection(this.peer.socket as unknown as Socket, {
      remoteAddress: 'client:1',
      admitted: { ip: 'client', authenticate: () => true, moveTo() {} },
      requiresSasl: false,
      handler: {
        parseFourLetterWord: () => undefined,
        runFourLetterWord: () => '',
        limitExceeded() {},
        accept: (client) => ({ receive: (packet) => this.#receive(client, packet.toString()), closed() {} }),
      },
      limits: { ...DEFAULT_LISTENER_LIMITS, backlogBytesMax },
      logger: silentLogger,
      now: () => 0,
      onTraffic() {},
      onClosed() {},
    });
  }

  #receive(client: ClientSocket, packet: string): Promise<void> | undefined {
    const response = (): void => client.send(Buffer.from(`response to ${packet}`));
    if (!packet.startsWith('s')) return void response();
    return new Promise((resolve) => {
      this.#pending.push(() => {
        response();
        resolve();
      });
    });
  }

  step(step: Step): boolean {
    if (step === 'send') return this.peer.sendNext();
    if (step === 'take') return this.peer.takeNext();
    const response = this.#pending.shift();
    response?.();
    return response !== undefined;
  }
}

describe('an accepted connection', () => {
  it('responds to every request in order and keeps reading, for any interleaving of reads and responses', async () => {
    await fc.assert(
      fc.asyncProperty(scenario, async ({ script, ...setting }) => {
        const fixture = new ConnectionFixture(setting);
        for (const step of script) {
          fixture.step(step);
          await turn();
        }
        for (let idle = 0; idle < 3; idle++) {
          for (const step of ['send', 'respond', 'take'] as const) if (fixture.step(step)) idle = 0;
          await turn();
        }
        expect(fixture.peer.responses()).toEqual(fixture.requests.map((request) => `response to ${request}`));
        expect(fixture.peer.socket.isPaused()).toBe(false);
      }),
      { seed: 15, numRuns: 300 },
    );
  });

  it('discards buffered input that follows an invalid length', async () => {
    const fixture = new ConnectionFixture({
      packets: [[4, true]],
      reads: [0],
      backlogBytesMax: 200,
      highWaterMarkBytes: 100,
    });
    const lie = Buffer.alloc(4, 0xff);
    const packet = Buffer.from('\0\0\0\x02s1');
    fixture.step('send');
    await turn();
    // The socket is paused while the first packet is pending, so it buffers these chunks.
    for (const read of [lie, packet, packet]) fixture.peer.socket.push(read);
    fixture.step('respond');
    await turn();
    expect(fixture.peer.socket.destroyed).toBe(true);
    expect(fixture.step('respond')).toBe(false);
  });
});
