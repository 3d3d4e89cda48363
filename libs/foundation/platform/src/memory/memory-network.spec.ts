import { success, type Endpoint } from '@milena/model';
import type { Channel, ChannelFailure } from '../channel';
import { describeChannelContract } from '../testing/channel-contract';
import { MAX_QUEUED_BYTES } from '../testing/channel-contract-fixture';
import { createMemoryNetwork, type MemoryServer, type NetworkProcess, type MemoryNetwork } from './memory-network';
import { createSeededRandom } from './seeded-random';
import { createVirtualTime, type VirtualTime } from '../testing/virtual-time';

describeChannelContract('the memory network', () => {
  const time = createVirtualTime();
  const network = createMemoryNetwork({ clock: time.clock, timers: time.timers, maxQueuedBytes: MAX_QUEUED_BYTES });
  const server = network.join('server');
  let unusedPort = 9000;
  return Promise.resolve({
    connector: network.join('client').connector,
    startServer: (register) => {
      const port = server.server(7000);
      register(port);
      port.start();
      return Promise.resolve({
        endpoint: port.endpoint,
        stop: () => Promise.resolve(port.stop()),
        restart: () => Promise.resolve(port.start()),
      });
    },
    unusedEndpoint: () => Promise.resolve({ host: 'server', port: ++unusedPort }),
    settle: (promise) => time.resolve(promise),
    waitFor: async (condition) => {
      if (!(await time.runUntil(condition, 60_000))) throw new Error('it did not happen');
    },
    cleanUp: () => Promise.resolve(),
  });
});

describe('the memory network under faults', () => {
  let time: VirtualTime;
  let network: MemoryNetwork;
  let a: NetworkProcess;
  let b: NetworkProcess;
  let port: MemoryServer;
  let channel: Channel;
  let handled: string[];
  let serverClosed: (ChannelFailure | undefined)[];
  const endpoint: Endpoint = { host: 'b', port: 1 };

  const serve = (process: NetworkProcess): MemoryServer => {
    const server = process.server(endpoint.port);
    server.unary('/s/echo', (request) => {
      handled.push(Buffer.from(request).toString());
      return Promise.resolve(success(request));
    });
    server.stream('/s/stream', () => ({
      onMessage: (message) => void handled.push(Buffer.from(message).toString()),
      onClosed: (failure) => void serverClosed.push(failure),
    }));
    server.start();
    return server;
  };
  const call = (text: string, timeoutMs = 1000) => channel.unary('/s/echo', Buffer.from(text), { timeoutMs });
  const openStream = () => {
    const closed: (ChannelFailure | undefined)[] = [];
    const stream = channel.openStream('/s/stream', {
      onMessage() {},
      onClosed: (failure) => void closed.push(failure),
    });
    return { stream, closed };
  };

  beforeEach(() => {
    time = createVirtualTime();
    network = createMemoryNetwork({
      clock: time.clock,
      timers: time.timers,
      keepAliveMs: 3000,
      connectTimeoutMs: 2000,
    });
    a = network.join('a');
    b = network.join('b');
    handled = [];
    serverClosed = [];
    port = serve(b);
    channel = a.connector.connect(endpoint, 'test');
  });

  it('refuses new calls to a crashed process, and resets its open ones', async () => {
    const { stream, closed } = openStream();
    stream.send(Buffer.from('x'));
    await time.advance(10);
    b.crash();
    await time.advance(2);
    expect(closed.map((failure) => failure?.reason)).toEqual(['reset']);
    expect(await time.resolve(call('y'))).toMatchObject({ ok: false, error: { reason: 'refused' } });
    serve(network.join('b'));
    expect(await time.resolve(call('z'))).toMatchObject({ ok: true });
  });

  it('notifies a server within a round trip that its caller crashed', async () => {
    openStream();
    await time.advance(10);
    a.crash();
    await time.advance(2);
    expect(serverClosed.map((failure) => failure?.reason)).toEqual(['reset']);
  });

  it('runs no handler of a crashed process', async () => {
    const { stream } = openStream();
    await time.advance(10);
    stream.send(Buffer.from('in flight'));
    b.crash();
    await time.advance(100);
    expect(handled).toEqual([]);
    expect(serverClosed).toEqual([]);
  });

  it('delays messages while a link is blocked, and delivers them in order once it is healed', async () => {
    const { stream, closed } = openStream();
    await time.advance(10);
    network.block('a', 'b');
    stream.send(Buffer.from('1'));
    stream.send(Buffer.from('2'));
    await time.advance(2000);
    expect(handled).toEqual([]);
    network.heal('a', 'b');
    await time.advance(10);
    expect(handled).toEqual(['1', '2']);
    expect(closed).toEqual([]);
  });

  it('resets connections on both sides if a link stays blocked', async () => {
    const { closed } = openStream();
    await time.advance(10);
    network.block('b', 'a');
    await time.advance(3010);
    expect(closed.map((failure) => failure?.reason)).toEqual(['reset']);
    expect(serverClosed.map((failure) => failure?.reason)).toEqual(['reset']);
  });

  it('executes a request whose response is blocked, and the caller times out', async () => {
    await time.resolve(call('connected'));
    network.block('b', 'a');
    expect(await time.resolve(call('one way'))).toMatchObject({ ok: false, error: { reason: 'timeout' } });
    expect(handled).toEqual(['connected', 'one way']);
  });

  it('cannot connect while one direction is blocked: no request executes and streams time out', async () => {
    network.block('b', 'a');
    const { closed } = openStream();
    expect(await time.resolve(call('never'))).toMatchObject({ error: { reason: 'timeout' } });
    await time.advance(1500);
    expect(closed.map((failure) => failure?.reason)).toEqual(['timeout']);
    expect(handled).toEqual([]);
  });

  it('delivers a delayed request after its caller has timed out', async () => {
    await time.resolve(call('connected'));
    network.block('a', 'b');
    await time.resolve(call('late', 100));
    network.heal('a', 'b');
    await time.advance(10);
    expect(handled).toEqual(['connected', 'late']);
  });

  it('delays a straggler and the later messages of its stream until hurryStragglers', async () => {
    const held = openStream().stream;
    const other = openStream().stream;
    await time.advance(10);
    network.setStragglers(1, 60_000);
    held.send(Buffer.from('1'));
    network.setStragglers(0, 0);
    held.send(Buffer.from('2'));
    other.send(Buffer.from('overtakes'));
    await time.advance(10);
    expect(handled).toEqual(['overtakes']);
    network.hurryStragglers();
    await time.advance(10);
    expect(handled).toEqual(['overtakes', '1', '2']);
  });

  it('executes a straggling request after its caller has timed out', async () => {
    await time.resolve(call('connected'));
    network.setStragglers(1, 60_000);
    expect(await time.resolve(call('late', 100))).toMatchObject({ error: { reason: 'timeout' } });
    await time.advance(60_000);
    expect(handled).toEqual(['connected', 'late']);
  });

  it('also hurries a request whose caller has timed out', async () => {
    await time.resolve(call('connected'));
    network.setStragglers(1, 600_000);
    for (const text of ['late', 'later']) await time.resolve(call(text, 1));
    network.setStragglers(0, 0);
    network.hurryStragglers();
    await time.advance(10);
    expect([...handled].sort()).toEqual(['connected', 'late', 'later']);
  });

  it('resets a stream that loses a message', async () => {
    const { stream, closed } = openStream();
    await time.advance(10);
    network.setLossRate(1);
    stream.send(Buffer.from('lost'));
    await time.advance(10);
    expect(closed.map((failure) => failure?.reason)).toEqual(['reset']);
    expect(serverClosed.map((failure) => failure?.reason)).toEqual(['reset']);
    expect(handled).toEqual([]);
  });

  it('fails a call whose request or response is lost, and the request may have executed', async () => {
    network.setLossRate(0.5);
    const outcomes = await Promise.all(Array.from({ length: 40 }, (_, index) => time.settle().then(() => index)));
    let failed = 0;
    for (const index of outcomes) if (!(await time.resolve(call(String(index)))).ok) failed += 1;
    expect(failed).toBeGreaterThan(40 - handled.length);
    expect(handled.length).toBeGreaterThan(0);
  });

  it('lets messages of different streams overtake each other', async () => {
    network.setLatency({ min: 0, max: 50 });
    const streams = Array.from({ length: 20 }, () => openStream().stream);
    await time.advance(100);
    streams.forEach((stream, index) => stream.send(Buffer.from(String(index))));
    await time.advance(100);
    expect(handled).toHaveLength(20);
    expect(handled).not.toEqual(Array.from({ length: 20 }, (_, index) => String(index)));
  });

  it('stops listening and resets connections when a server stops', async () => {
    const { closed } = openStream();
    await time.advance(10);
    port.stop();
    await time.advance(10);
    expect(closed.map((failure) => failure?.reason)).toEqual(['reset']);
    expect(serverClosed.map((failure) => failure?.reason)).toEqual(['reset']);
  });

  it('throws if a handler breaks an invariant', async () => {
    const server = b.server(2);
    server.unary('/s/broken', () => Promise.reject(new Error('a broken invariant')));
    server.start();
    void a.connector.connect({ host: 'b', port: 2 }, 'x').unary('/s/broken', Buffer.alloc(0), { timeoutMs: 10 });
    await expect(time.advance(20)).rejects.toThrow('a broken invariant');
  });

  it('is deterministic for a seed, and differs between seeds', async () => {
    const run = async (seed: number): Promise<string> => {
      const virtual = createVirtualTime();
      const trace: string[] = [];
      const lossy = createMemoryNetwork({
        clock: virtual.clock,
        timers: virtual.timers,
        random: createSeededRandom(seed),
        latencyMs: { min: 0, max: 20 },
        observe: ({ from, to, method, bytes }) =>
          void trace.push(`${virtual.nowMs()} ${from}>${to} ${method} ${Buffer.from(bytes).toString()}`),
      });
      lossy.setLossRate(0.1);
      const echo = lossy.join('b').server(1);
      echo.unary('/s/echo', (request) => Promise.resolve(success(request)));
      echo.start();
      const caller = lossy.join('a').connector.connect(echo.endpoint, 'test');
      for (let index = 0; index < 30; index++) {
        virtual.timers.after(index, () => void caller.unary('/s/echo', Buffer.from(String(index)), { timeoutMs: 50 }));
      }
      await virtual.advance(200);
      return trace.join('\n');
    };
    expect(await run(1)).toBe(await run(1));
    expect(await run(1)).not.toBe(await run(2));
  });
});
