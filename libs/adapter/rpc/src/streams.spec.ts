import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import fc from 'fast-check';
import type { Channel, ChannelFailure, ChannelStream } from '@milena/platform';
import { createGrpcConnector } from './grpc-connector';
import { createGrpcServer, type GrpcServer } from './grpc-server';
import { waitUntil } from './testing/wait-until';
import { BARE_SERVER } from './testing/bare-server';

const METHOD = '/milena.test.v1.TestService/Stream';
const MAX_QUEUED_BYTES = 64 * 1024;

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Forwards a connection in chunks, cycling through the given sizes, with one event loop iteration between chunks. */
async function forward(from: Socket, to: Socket, pieces: readonly number[]): Promise<void> {
  let next = 0;
  for await (const chunk of from as AsyncIterable<Buffer>) {
    for (let at = 0; at < chunk.length;) {
      const size = pieces[next++ % pieces.length] ?? chunk.length;
      if (!to.write(chunk.subarray(at, at + size))) await turn();
      at += size;
      await turn();
    }
  }
}

/** Creates a message that contains its index and has the given size. */
function message(index: number, size: number): Buffer {
  const bytes = Buffer.alloc(4 + size, index);
  bytes.writeInt32BE(index);
  return bytes;
}

describe('streams between a client and a server', () => {
  let server: GrpcServer;
  let relay: Server;
  let pieces: readonly number[] = [];
  let isResponding = true;
  const sockets = new Set<Socket>();
  const pending: (() => void)[] = [];
  const connector = createGrpcConnector({
    maxQueuedBytes: MAX_QUEUED_BYTES,
    tls: undefined,
    tracer: undefined,
    meter: undefined,
  });
  let channel: Channel;

  beforeAll(async () => {
    server = createGrpcServer({ ...BARE_SERVER, host: '127.0.0.1', port: 0, maxQueuedBytes: MAX_QUEUED_BYTES });
    server.stream(METHOD, (stream) => ({
      onMessage(bytes) {
        const response = (): void => stream.send(bytes);
        if (isResponding && pending.length === 0) response();
        else pending.push(response);
      },
      onClosed: () => stream.end(),
    }));
    const { port } = await server.start();
    relay = createServer((incoming) => {
      const outgoing = connect(port, '127.0.0.1');
      for (const socket of [incoming, outgoing]) {
        sockets.add(socket);
        socket.on('error', () => {});
      }
      forward(incoming, outgoing, pieces).catch(() => outgoing.destroy());
      forward(outgoing, incoming, pieces).catch(() => incoming.destroy());
    });
    await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve));
  });
  afterAll(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => relay.close(resolve));
    await server.stop();
  });

  function open(): {
    readonly stream: ChannelStream;
    readonly received: Buffer[];
    readonly closed: (ChannelFailure | undefined)[];
  } {
    const { port } = relay.address() as AddressInfo;
    channel = connector.connect({ host: '127.0.0.1', port }, 'test');
    const received: Buffer[] = [];
    const closed: (ChannelFailure | undefined)[] = [];
    const stream = channel.openStream(METHOD, {
      onMessage: (bytes) => void received.push(Buffer.from(bytes)),
      onClosed: (failure) => void closed.push(failure),
    });
    return { stream, received, closed };
  }

  // One chunk of each cycle is large, so that no run needs an event loop iteration for every byte.
  const cuts = fc.array(fc.integer({ min: 1, max: 100 }), { maxLength: 6 }).map((small) => [...small, 1_000]);

  it('respond to every message in order, however the bytes are split and however late the responses are', async () => {
    const sizes = fc.array(fc.integer({ min: 0, max: 1_000 }), { minLength: 1, maxLength: 12 });
    await fc.assert(
      fc.asyncProperty(cuts, sizes, fc.array(fc.boolean(), { maxLength: 12 }), async (cut, messages, responding) => {
        pieces = cut;
        const { stream, received, closed } = open();
        const sent = messages.map((size, index) => message(index, size));
        for (const [index, bytes] of sent.entries()) {
          isResponding = responding[index] ?? true;
          stream.send(bytes);
          await turn();
          if (isResponding) for (const response of pending.splice(0)) response();
        }
        isResponding = true;
        await waitUntil(() => {
          for (const response of pending.splice(0)) response();
          return received.length >= sent.length || closed.length > 0;
        });
        expect(received).toEqual(sent);
        const last = message(sent.length, 1);
        stream.send(last);
        await waitUntil(() => received.length > sent.length || closed.length > 0);
        expect(received.at(-1)).toEqual(last);
        channel.close();
      }),
      { seed: 15, numRuns: 10 },
    );
  });

  it('fail with an error when their send queue overflows, without gaps in what was delivered', async () => {
    await fc.assert(
      fc.asyncProperty(cuts, fc.integer({ min: 1, max: 20_000 }), async (cut, size) => {
        pieces = cut;
        const { stream, received, closed } = open();
        const count = Math.ceil((2 * MAX_QUEUED_BYTES) / size);
        for (let index = 0; index < count; index++) stream.send(message(index, size));
        await waitUntil(() => closed.length > 0);
        expect(closed[0]?.reason).toBe('cancelled');
        expect(received.map((bytes) => bytes.readInt32BE())).toEqual(received.map((_, index) => index));
        channel.close();
      }),
      { seed: 15, numRuns: 10 },
    );
  });
});
