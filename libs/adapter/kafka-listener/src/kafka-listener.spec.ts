import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { ConnectionAdmission, DEFAULT_ADMISSION_LIMITS, type AdmissionLimits } from '@milena/connection-admission';
import type { Endpoint } from '@milena/model';
import { noMeter, silentLogger, type Logger } from '@milena/platform';
import type { ResponseFrame, FrameHandler } from './kafka-connection';
import { KafkaListener, type KafkaListenerOptions } from './kafka-listener';
import { ListenFailure } from './listen-failure';

/** A client that sends and receives strings as size-prefixed frames. */
class Client {
  readonly socket: Socket;
  readonly closed: Promise<unknown>;
  #input = Buffer.alloc(0);
  #chunks: Buffer[] = [];
  #wake: () => void = () => {};

  constructor(endpoint: Endpoint) {
    this.socket = connect({ ...endpoint, allowHalfOpen: true });
    this.socket.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.#wake();
    });
    this.socket.on('end', () => this.socket.end());
    this.socket.on('error', () => {});
    this.closed = new Promise((resolve) => this.socket.once('close', resolve));
  }

  send(...bodies: readonly string[]): void {
    this.socket.write(Buffer.concat(bodies.map(framed)));
  }

  async receive(): Promise<string> {
    await this.#until(4);
    const end = 4 + this.#input.readInt32BE(0);
    await this.#until(end);
    const body = this.#input.subarray(4, end).toString();
    this.#input = this.#input.subarray(end);
    return body;
  }

  async #until(length: number): Promise<void> {
    const missing = () => length - this.#input.length - this.#chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    while (missing() > 0) await new Promise<void>((resolve) => (this.#wake = resolve));
    this.#input = Buffer.concat([this.#input, ...this.#chunks]);
    this.#chunks = [];
  }
}

function framed(body: string): Buffer {
  const prefix = Buffer.alloc(4);
  prefix.writeInt32BE(Buffer.byteLength(body));
  return Buffer.concat([prefix, Buffer.from(body)]);
}

const echo: FrameHandler = (frame) => Promise.resolve(Buffer.from(frame));

function admissionWith(limits: Partial<AdmissionLimits> = {}): ConnectionAdmission {
  const outputs = { logger: silentLogger, meter: noMeter };
  return new ConnectionAdmission({
    listener: 'L',
    limits: { ...DEFAULT_ADMISSION_LIMITS, ...limits },
    ...outputs,
    ipThrottleMs: () => 0,
  });
}

/** Creates a handler whose requests the test completes, in any order. */
function createManualHandler() {
  const calls: { readonly body: string; readonly settle: (response: ResponseFrame | undefined) => void }[] = [];
  let wake: () => void = () => {};
  const handle: FrameHandler = (frame) =>
    new Promise((resolve) => {
      calls.push({ body: frame.toString(), settle: resolve });
      wake();
    });
  const nth = async (index: number) => {
    while (calls.length <= index) await new Promise<void>((resolve) => (wake = resolve));
    return calls[index]!;
  };
  return { calls, handle, nth };
}

describe('a kafka listener', () => {
  let listener: KafkaListener;
  let endpoint: Endpoint;

  async function listen(handle: FrameHandler, options: Partial<KafkaListenerOptions> = {}): Promise<void> {
    listener = new KafkaListener({
      handshake: undefined,
      name: 'PLAINTEXT',
      host: '127.0.0.1',
      port: 0,
      handle,
      admission: admissionWith(),
      logger: silentLogger,
      meter: noMeter,
      ...options,
    });
    endpoint = await listener.start();
  }

  afterEach(() => listener.stop(0));

  it("sends the handler's response, given as one buffer or in parts", async () => {
    await listen((frame) => Promise.resolve([Buffer.from('<'), Buffer.from(frame), Buffer.from('>')]));
    const client = new Client(endpoint);
    client.send('one', 'two');
    expect([await client.receive(), await client.receive()]).toEqual(['<one>', '<two>']);
  });

  it('starts a request only after the previous one has completed', async () => {
    const manual = createManualHandler();
    await listen(manual.handle);
    const client = new Client(endpoint);
    client.send('one', 'two');
    const first = await manual.nth(0);
    const other = new Client(endpoint);
    other.send('barrier');
    (await manual.nth(1)).settle(Buffer.from('passed'));
    expect(await other.receive()).toBe('passed');
    expect(manual.calls.map(({ body }) => body)).toEqual(['one', 'barrier']);
    first.settle(Buffer.from('first'));
    (await manual.nth(2)).settle(Buffer.from('second'));
    expect([await client.receive(), await client.receive()]).toEqual(['first', 'second']);
  });

  it('sends nothing for a request that has no response', async () => {
    await listen((frame) => Promise.resolve(frame.toString() === 'quiet' ? undefined : Buffer.from(frame)));
    const client = new Client(endpoint);
    client.send('quiet', 'loud');
    expect(await client.receive()).toBe('loud');
  });

  it('responds to every request of a burst that is longer than its queue', async () => {
    await listen(echo, { limits: { queuedRequestsMax: 4 } });
    const client = new Client(endpoint);
    const bodies = Array.from({ length: 300 }, (_, index) => `request ${index}`);
    client.send(...bodies);
    for (const body of bodies) expect(await client.receive()).toBe(body);
  });

  it('does not reuse the buffer of an in-flight request', async () => {
    const retained: Buffer[] = [];
    const manual = createManualHandler();
    await listen((frame, connection, turn) => {
      retained.push(frame);
      return manual.handle(frame, connection, turn);
    });
    const bodies = ['a', 'b'].map((letter) => letter.repeat(100_000));
    for (const body of bodies) {
      new Client(endpoint).send(body);
      await manual.nth(retained.length);
    }
    expect(retained.map((frame) => frame.toString())).toEqual(bodies);
    manual.calls.forEach(({ settle }) => settle(undefined));
  });

  it.each([-1, 0, 1001])('closes a connection that declares %i bytes, and logs it once', async (size) => {
    const warnings: string[] = [];
    const logger: Logger = { ...silentLogger, warn: (message) => warnings.push(message) };
    const manual = createManualHandler();
    await listen(manual.handle, { limits: { requestBytesMax: 1000 }, logger });
    const client = new Client(endpoint);
    const prefix = Buffer.alloc(4);
    prefix.writeInt32BE(size);
    client.socket.write(prefix);
    await client.closed;
    expect(manual.calls).toEqual([]);
    expect(warnings).toHaveLength(1);
  });

  it('closes a connection whose request is rejected, after sending the earlier responses', async () => {
    await listen((frame) =>
      frame.toString() === 'bad' ? Promise.reject(new Error('malformed')) : Promise.resolve(Buffer.from(frame)),
    );
    const client = new Client(endpoint);
    client.send('good', 'bad', 'never');
    expect(await client.receive()).toBe('good');
    await client.closed;
  });

  it('names the authenticated principal when it logs a rejected request', async () => {
    const logged: unknown[] = [];
    const handle: FrameHandler = (_frame, connection) => {
      connection.markAuthenticated('User:alice');
      return Promise.reject(new Error('expired'));
    };
    await listen(handle, { logger: { ...silentLogger, warn: (_message, facts) => logged.push(facts) } });
    const client = new Client(endpoint);
    client.send('late');
    await client.closed;
    expect(logged).toMatchObject([{ principal: 'User:alice' }]);
  });

  it('responds to the requests sent before the client half-closed the connection', async () => {
    const manual = createManualHandler();
    await listen(manual.handle);
    const client = new Client(endpoint);
    client.send('one', 'two');
    client.socket.end();
    (await manual.nth(0)).settle(Buffer.from('first'));
    (await manual.nth(1)).settle(Buffer.from('second'));
    expect([await client.receive(), await client.receive()]).toEqual(['first', 'second']);
    await client.closed;
  });

  it('stops handling the requests of a client that does not read its responses', async () => {
    let served = 0;
    const large = Buffer.alloc(1024 * 1024, 'x');
    const handle: FrameHandler = (frame) => {
      if (frame.toString() === 'ping') return Promise.resolve(Buffer.from('pong'));
      served++;
      return Promise.resolve(large);
    };
    await listen(handle, { limits: { responseBacklogBytesMax: 2 * 1024 * 1024 } });
    const greedy = new Client(endpoint);
    greedy.socket.pause();
    greedy.send(...Array.from({ length: 40 }, () => 'more'));
    const other = new Client(endpoint);
    for (let turn = 0; turn < 50; turn++) {
      other.send('ping');
      await other.receive();
    }
    // The kernel's socket buffers add several megabytes to the listener's limit.
    expect(served).toBeLessThan(25);
    greedy.socket.resume();
    for (let response = 0; response < 40; response++) expect(await greedy.receive()).toHaveLength(large.length);
  });

  it('serves connections that had to wait for memory once it is free', async () => {
    const manual = createManualHandler();
    await listen(manual.handle, { limits: { heldBytesMax: 1000 } });
    const clients = [new Client(endpoint), new Client(endpoint)];
    const body = 'x'.repeat(2000);
    clients[0]?.send(body, body);
    await manual.nth(0);
    clients[1]?.send(body);
    for (let index = 0; index < 3; index++) (await manual.nth(index)).settle(Buffer.from('done'));
    expect(await clients[1]?.receive()).toBe('done');
  });

  it('rejects connections above the per-IP limit, and accepts one again after another has closed', async () => {
    await listen(echo, { admission: admissionWith({ connectionsPerIpMax: () => 2 }) });
    const clients = [new Client(endpoint), new Client(endpoint)];
    for (const client of clients) {
      client.send('hello');
      await client.receive();
    }
    await new Client(endpoint).closed;
    clients[0]?.socket.end();
    await clients[0]?.closed;
    const next = new Client(endpoint);
    next.send('hello');
    expect(await next.receive()).toBe('hello');
  });

  it('evicts a client that has sent requests without completing SASL, and never one that has completed it', async () => {
    const handle: FrameHandler = (frame, connection, turn) => {
      if (frame.toString() === 'password') connection.markAuthenticated('User:alice');
      return echo(frame, connection, turn);
    };
    const limits = { beforeLogin: { requestBytesMax: 100 } };
    await listen(handle, { limits, admission: admissionWith({ connectionsMax: 2 }) });
    const clients: Client[] = [];
    for (const body of ['password', 'guess', 'password']) {
      const client = new Client(endpoint);
      client.send(body);
      await client.receive();
      clients.push(client);
    }
    await clients[1]!.closed;
    await new Client(endpoint).closed;
    clients[0]!.send('hello');
    expect(await clients[0]!.receive()).toBe('hello');
  });

  it('applies a changed connection limit without closing existing connections', async () => {
    const admission = admissionWith({ connectionsMax: 1 });
    await listen(echo, { admission });
    const first = new Client(endpoint);
    first.send('hello');
    await first.receive();
    admission.limits = { ...admission.limits, connectionsMax: 2 };
    const second = new Client(endpoint);
    second.send('hello');
    expect(await second.receive()).toBe('hello');
    admission.limits = { ...admission.limits, connectionsMax: 1 };
    await new Client(endpoint).closed;
    first.send('hello');
    expect(await first.receive()).toBe('hello');
  });

  it('closes a connection that never sends anything', async () => {
    await listen(echo, { limits: { firstByteTimeoutMs: 20 } });
    await new Client(endpoint).closed;
  });

  it('gives a slow client 30 seconds to authenticate, and then closes its connection', async () => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'setTimeout', 'clearTimeout'] });
    try {
      await listen(echo, { limits: { beforeLogin: { requestBytesMax: 100 } } });
      const client = new Client(endpoint);
      const exchange = (body: string) => {
        client.send(body);
        return Promise.race([client.receive(), client.closed.then(() => 'closed')]);
      };
      expect(await exchange('first message')).toBe('first message');
      jest.advanceTimersByTime(29_000);
      expect(await exchange('late message')).toBe('late message');
      jest.advanceTimersByTime(10_000);
      expect(await exchange('too late')).toBe('closed');
    } finally {
      jest.useRealTimers();
    }
  });

  it('closes an idle connection', async () => {
    await listen(echo, { limits: { idleTimeoutMs: 20 } });
    const client = new Client(endpoint);
    client.send('hello');
    await client.receive();
    await client.closed;
  });

  it('closes a connection whose request arrives too slowly, but not one that waits for a response', async () => {
    const manual = createManualHandler();
    await listen(manual.handle, { limits: { frameTimeoutMs: 20, idleTimeoutMs: 20 } });
    const patient = new Client(endpoint);
    patient.send('parked');
    const parked = await manual.nth(0);
    const slow = new Client(endpoint);
    slow.socket.write(framed('never complete').subarray(0, 6));
    await slow.closed;
    parked.settle(Buffer.from('at last'));
    expect(await patient.receive()).toBe('at last');
  });

  it('disconnects a client that does not read its responses within the timeout', async () => {
    let cutOff: (reason: unknown) => void = () => {};
    const reason = new Promise((resolve) => (cutOff = resolve));
    const logger: Logger = { ...silentLogger, debug: (_message, facts) => cutOff(facts?.['reason']) };
    await listen(() => Promise.resolve(Buffer.alloc(16 * 1024 * 1024)), {
      limits: { responseBacklogBytesMax: 1024 * 1024, responseStallTimeoutMs: 20 },
      logger,
    });
    const client = new Client(endpoint);
    client.socket.pause();
    client.send('one', 'two');
    expect(await reason).toBe('client does not read its responses');
    client.socket.destroy();
  });

  it('completes the in-flight request when it stops, rejects new clients, and closes idle connections', async () => {
    const manual = createManualHandler();
    await listen(manual.handle);
    const idle = new Client(endpoint);
    const busy = new Client(endpoint);
    busy.send('one', 'two');
    const one = await manual.nth(0);
    const stopped = listener.stop(60_000);
    await idle.closed;
    const [rejected] = (await once(connect(endpoint), 'error')) as [NodeJS.ErrnoException];
    expect(rejected.code).toBe('ECONNREFUSED');
    one.settle(Buffer.from('first'));
    expect(await busy.receive()).toBe('first');
    await stopped;
    expect(manual.calls).toHaveLength(1);
  });

  it('aborts requests that are still in flight after the drain timeout', async () => {
    const manual = createManualHandler();
    await listen(manual.handle);
    const client = new Client(endpoint);
    client.send('forever');
    await manual.nth(0);
    await listener.stop(10);
    await client.closed;
  });

  it('names the host and port when the port is in use', async () => {
    await listen(echo);
    const second = new KafkaListener({
      name: 'PLAINTEXT',
      ...endpoint,
      handle: echo,
      admission: admissionWith(),
      logger: silentLogger,
      meter: noMeter,
      handshake: undefined,
    });
    await expect(second.start()).rejects.toThrow(ListenFailure);
    await expect(second.start()).rejects.toThrow(
      `listener PLAINTEXT cannot listen on 127.0.0.1:${endpoint.port}: the port is already in use`,
    );
  });
});
