import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { success } from '@milena/model';
import type { Channel, UnaryOutcome } from '@milena/platform';
import { createGrpcConnector } from './grpc-connector';
import { createGrpcServer } from './grpc-server';
import { BARE_SERVER } from './testing/bare-server';
import { waitUntil } from './testing/wait-until';

const PING = '/milena.test.v1.TestService/Ping';
const TLS_HANDSHAKE_RECORD = 22;

describe('a peer that begins the handshake, but is slow to complete it', () => {
  const cleanups: (() => unknown)[] = [];
  afterEach(async () => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  });

  const ping = (channel: Channel, timeoutMs: number): Promise<UnaryOutcome> =>
    channel.unary(PING, Buffer.alloc(0), { timeoutMs });

  /** Lets a call time out on a first connection, which carries only one byte of the server's until `release`. */
  async function timeOutInHandshake(connectTimeoutMs: number, firstCallTimeoutMs = 60_000) {
    const server = createGrpcServer({ ...BARE_SERVER, host: '127.0.0.1', port: 0 });
    server.unary(PING, () => Promise.resolve(success(Buffer.alloc(0))));
    const endpoint = await server.start();
    const accepted: Socket[] = [];
    let release = (): void => {};
    const relay = createServer((incoming) => {
      const outgoing = incoming.on('error', () => {}).pipe(connect(endpoint).on('error', () => {}));
      if (accepted.push(incoming) > 1) return void outgoing.pipe(incoming);
      outgoing.once('readable', () => incoming.write(outgoing.read(1) as Buffer));
      release = () => void outgoing.pipe(incoming);
    });
    await once(relay.listen(0, endpoint.host), 'listening');
    const connector = createGrpcConnector({ tls: undefined, tracer: undefined, meter: undefined, connectTimeoutMs });
    const channel = connector.connect({ ...endpoint, port: (relay.address() as AddressInfo).port }, 'test');
    cleanups.push(
      () => server.stop(),
      () => relay.close(),
      () => accepted.forEach((socket) => socket.destroy()),
      () => channel.close(),
    );
    const waiting = ping(channel, firstCallTimeoutMs);
    await waitUntil(() => channel.isConnecting === true);
    expect(await ping(channel, 10)).toMatchObject({ error: { reason: 'timeout' } });
    return { channel, waiting, accepted, release };
  }

  it('is reached over the same connection by a later call', async () => {
    const { channel, accepted, release } = await timeOutInHandshake(60_000);
    const next = ping(channel, 5_000);
    release();
    expect((await next).ok).toBe(true);
    expect(accepted).toHaveLength(1);
    expect(channel.isConnecting).toBe(false);
  });

  it('loses the connection once the handshake is overdue, and gets a new one', async () => {
    const { channel, waiting, accepted } = await timeOutInHandshake(1_500);
    expect(await waiting).toMatchObject({ error: { reason: 'timeout' } });
    await waitUntil(() => accepted[0]?.readableEnded === true);
    expect((await ping(channel, 5_000)).ok).toBe(true);
    expect(accepted).toHaveLength(2);
  });

  it('gets a new connection if the handshake fails while no call is in flight', async () => {
    const { channel, waiting, accepted } = await timeOutInHandshake(60_000, 3_000);
    await waiting;
    expect(channel.isConnecting).toBe(true);
    accepted[0]?.destroy();
    await waitUntil(() => channel.isConnecting === false);
    // grpc-js reports the failure in the next turn of the event loop. A call before that shares it.
    await new Promise((resolve) => setImmediate(resolve));
    expect((await ping(channel, 5_000)).ok).toBe(true);
  });

  it('counts as connecting after the first byte of TLS', async () => {
    const server = createServer((socket) =>
      socket
        .on('error', () => {})
        .resume()
        .write(Buffer.of(TLS_HANDSHAKE_RECORD)),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const tls = { options: () => ({}), serverUri: undefined, onFailed() {} };
    const connector = createGrpcConnector({ tls, tracer: undefined, meter: undefined });
    const channel = connector.connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }, 'test');
    cleanups.push(
      () => server.close(),
      () => channel.close(),
    );
    void ping(channel, 60_000);
    await waitUntil(() => channel.isConnecting === true);
    await ping(channel, 10);
    expect(channel.isConnecting).toBe(true);
  });
});
