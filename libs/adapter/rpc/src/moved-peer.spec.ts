import dns from 'node:dns';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { success } from '@milena/model';
import type { Channel, UnaryOutcome } from '@milena/platform';
import { createGrpcConnector, type GrpcConnectorOptions } from './grpc-connector';
import { createGrpcServer, type GrpcServer } from './grpc-server';
import { waitUntil } from './testing/wait-until';
import { BARE_SERVER } from './testing/bare-server';

const WHO = '/milena.test.v1.TestService/Who';
const WHO_STREAM = '/milena.test.v1.TestService/WhoStream';
const NAME = 'controller-1.test';

describe('a peer whose name resolves to a new address after a restart', () => {
  const servers: GrpcServer[] = [];
  const channels: Channel[] = [];
  /** The address to which the name resolves. */
  let address = '';
  let lookups = 0;

  // grpc-js calls the system resolver directly, so the spec has to replace it.
  const { lookup } = dns.promises;
  const resolve = (name: string) => {
    if (name !== NAME) return Promise.reject(new Error(`unexpected lookup of ${name}`));
    lookups += 1;
    return Promise.resolve([{ address, family: 4 }]);
  };

  beforeEach(() => {
    lookups = 0;
    Object.assign(dns.promises, { lookup: resolve });
  });

  afterEach(async () => {
    Object.assign(dns.promises, { lookup });
    for (const channel of channels.splice(0)) channel.close();
    await Promise.all(servers.splice(0).map((server) => server.stop()));
  });

  /** Starts a server that responds with `who`, which defaults to its address. */
  async function serve(host: string, port: number, who = host): Promise<GrpcServer & { readonly port: number }> {
    const server = createGrpcServer({ ...BARE_SERVER, host, port });
    server.unary(WHO, () => Promise.resolve(success(Buffer.from(who))));
    server.stream(WHO_STREAM, (stream) => ({ onMessage: () => stream.send(Buffer.from(who)), onClosed() {} }));
    servers.push(server);
    const endpoint = await server.start();
    return Object.assign(server, { port: endpoint.port });
  }

  const send = (channel: Channel, timeoutMs: number): Promise<UnaryOutcome> =>
    channel.unary(WHO, Buffer.alloc(0), { timeoutMs });
  const responded = (outcome: UnaryOutcome): string =>
    outcome.ok ? Buffer.from(outcome.value).toString() : outcome.error.reason;

  async function connected(port: number, options?: GrpcConnectorOptions): Promise<Channel> {
    const channel = createGrpcConnector(options).connect({ host: NAME, port }, 'test');
    channels.push(channel);
    expect(responded(await send(channel, 5000))).toBe('127.0.0.2');
    return channel;
  }

  it('is reached by the second call at the latest, over the same channel', async () => {
    address = '127.0.0.2';
    const before = await serve(address, 0);
    const channel = await connected(before.port);
    await before.stop();
    address = '127.0.0.3';
    await serve(address, before.port);
    // The first call may only detect that the old connection is closed.
    const outcomes = [await send(channel, 5000), await send(channel, 5000)].map(responded);
    expect(outcomes.at(-1)).toBe('127.0.0.3');
    expect(lookups).toBeGreaterThan(1);
  });

  it('is reached after an outage, because each attempt resolves the name again', async () => {
    address = '127.0.0.2';
    const before = await serve(address, 0);
    const channel = await connected(before.port);
    await before.stop();
    for (let attempt = 0; attempt < 3; attempt += 1) expect(responded(await send(channel, 5000))).not.toBe('127.0.0.2');
    const requested = lookups;
    expect(requested).toBeGreaterThan(2);
    address = '127.0.0.3';
    await serve(address, before.port);
    expect(responded(await send(channel, 5000))).toBe('127.0.0.3');
    expect(lookups).toBe(requested + 1);
  });

  it('is reached by the next call if the idle connection was lost, even if another server has the old address', async () => {
    address = '127.0.0.2';
    const before = await serve(address, 0);
    const channel = await connected(before.port);
    await before.stop();
    await waitUntil(() => !channel.isConnected);
    await serve(address, before.port, 'other');
    address = '127.0.0.3';
    await serve(address, before.port);
    expect(responded(await send(channel, 5000))).toBe('127.0.0.3');
    expect(lookups).toBe(2);
  });

  it('is reached by the next stream after one was reset and one was refused', async () => {
    address = '127.0.0.2';
    const before = await serve(address, 0);
    const channel = createGrpcConnector().connect({ host: NAME, port: before.port }, 'test');
    channels.push(channel);
    const reported: string[] = [];
    const openStream = (): void => {
      const stream = channel.openStream(WHO_STREAM, {
        onMessage: (message) => void reported.push(Buffer.from(message).toString()),
        onClosed: (failure) => void reported.push(failure?.reason ?? 'ended'),
      });
      stream.send(Buffer.from('who'));
    };
    openStream();
    await waitUntil(() => reported.length === 1);
    await before.stop();
    await waitUntil(() => reported.length === 2);
    openStream();
    await waitUntil(() => reported.length === 3);
    address = '127.0.0.3';
    await serve(address, before.port);
    openStream();
    await waitUntil(() => reported.length === 4);
    expect(reported).toEqual(['127.0.0.2', 'reset', 'refused', '127.0.0.3']);
    expect(lookups).toBe(3);
  });

  it('is reached once a keep-alive ping to its unresponsive old address times out', async () => {
    address = '127.0.0.2';
    const before = await serve(address, 0);
    const sockets: Socket[] = [];
    const relay = createServer((incoming) => {
      const outgoing = connect(before.port, '127.0.0.2');
      outgoing.pipe(incoming).pipe(outgoing);
      sockets.push(incoming, outgoing);
    });
    await new Promise<void>((resolve) => relay.listen(0, address, resolve));
    const { port } = relay.address() as AddressInfo;
    const channel = await connected(port, {
      keepAliveMs: 100,
      keepAliveTimeoutMs: 100,
      tls: undefined,
      tracer: undefined,
      meter: undefined,
    });
    for (const socket of sockets) socket.unpipe().pause();
    address = '127.0.0.3';
    await serve(address, port);
    // Only the keep-alive timeout distinguishes this peer from a slow one.
    const outcomes = [await send(channel, 5000), await send(channel, 5000)].map(responded);
    for (const socket of sockets) socket.destroy();
    relay.close();
    expect(outcomes).toEqual(['reset', '127.0.0.3']);
    expect(lookups).toBe(2);
  });
});
