import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { createServer as createHttp2Server } from 'node:http2';
import { connect, Socket, type AddressInfo } from 'node:net';
import { TLSSocket } from 'node:tls';
import fc from 'fast-check';
import { freeBuffer, holdBuffer, LARGE_BYTES as HELD_BYTES, type LazyBytes } from '@milena/bytes';
import type { Endpoint } from '@milena/model';
import type { ChannelFailure, ChannelStream } from '@milena/platform';
import { createGrpcConnector } from '../grpc-connector';
import { createGrpcServer, type GrpcServer } from '../grpc-server';
import { waitUntil } from '../testing/wait-until';
import { FrameReader } from './frame-reader';
import { FramedStream } from './framed-stream';
import { END, LENGTH_BYTES, PREFACE } from './framing';
import { BARE_SERVER } from '../testing/bare-server';

const METHOD = '/milena.replica.v1.ReplicaService/Fetch';
/** More than the kernel accepts in one write. */
const LARGE_BYTES = 12 * 1024 * 1024;

function lengthBytes(length: number): Buffer {
  const bytes = Buffer.alloc(LENGTH_BYTES);
  bytes.writeUInt32BE(length);
  return bytes;
}

let server: GrpcServer | undefined;
afterEach(() => server?.stop());

async function serve(handler: (stream: ChannelStream, message: Uint8Array) => void) {
  const ends: (ChannelFailure | undefined)[] = [];
  server = createGrpcServer({ ...BARE_SERVER, host: '127.0.0.1', port: 0, framedMethod: METHOD });
  server.stream(METHOD, (stream) => ({
    onMessage: (message) => handler(stream, message),
    onClosed(failure) {
      ends.push(failure);
      stream.end();
    },
  }));
  return { endpoint: await server.start(), ends };
}

function call(endpoint: Endpoint, method = METHOD, channel = createGrpcConnector().connect(endpoint, 'replica')) {
  const messages: Buffer[] = [];
  let onClosed!: (failure: ChannelFailure | undefined) => void;
  const closed = new Promise<ChannelFailure | undefined>((resolve) => (onClosed = resolve));
  const onMessage = (message: Uint8Array) => void messages.push(Buffer.from(message));
  return {
    stream: channel.openStream(method, { borrowsMessages: true, onMessage, onClosed }),
    messages,
    closed,
    channel,
  };
}

/** Whether three large responses arrive intact if the later ones are written before the first has been sent. */
async function arriveWhole(lend: (stream: ChannelStream) => Buffer): Promise<boolean> {
  const { endpoint } = await serve((stream) => [1, 2, 3].forEach((byte) => stream.send(lend(stream).fill(byte))));
  const { stream, messages, closed } = call(endpoint);
  stream.send(Buffer.alloc(0));
  stream.end();
  expect(await closed).toBeUndefined();
  expect(messages).toHaveLength(3);
  return messages.every((message, index) => message.equals(Buffer.alloc(LARGE_BYTES, index + 1)));
}

/** Bytes that become available in pieces of 100,000, and cannot be loaded from `unreadableFrom` on. */
function lazy(bytes: Buffer, unreadableFrom = Infinity): LazyBytes {
  let loadedEnd = 0;
  return {
    length: bytes.length,
    isInMemory: false,
    fileRange: undefined,
    availableBytes: (position) => loadedEnd - position,
    read: (target, position) => bytes.copy(target, 0, position) > 0,
    load(position) {
      loadedEnd = Math.min(bytes.length, position + 100_000);
      return position < unreadableFrom ? Promise.resolve() : Promise.reject(new Error('EIO'));
    },
    lend() {
      throw new Error('not in memory');
    },
  };
}

describe('a message in parts', () => {
  const content = Buffer.alloc(1_000_003, 'lazy bytes.');

  it('arrives whole, before the later messages and the end of the stream', async () => {
    const { endpoint } = await serve((stream) => {
      const reused = Buffer.from('head');
      stream.sendParts!([reused, lazy(content), reused]);
      stream.send(reused.fill('next'));
      reused.fill(0);
      stream.end();
    });
    const { stream, messages, closed } = call(endpoint);
    stream.send(Buffer.alloc(0));
    expect(await closed).toBeUndefined();
    expect(messages.map(String)).toEqual([`head${String(content)}head`, 'next']);
  });

  it('loads the bytes that were evicted after they were found available', async () => {
    const part = lazy(content);
    const evicted: LazyBytes = {
      ...part,
      availableBytes: (at) => Math.min(100_000, content.length - at),
      read: (target, at) => part.availableBytes(at) >= target.length && part.read(target, at),
    };
    const { endpoint } = await serve((stream) => stream.sendParts!([evicted]));
    const { stream, messages } = call(endpoint);
    stream.send(Buffer.alloc(0));
    await waitUntil(() => messages.length === 1);
    expect(messages[0]!.equals(content)).toBe(true);
  });

  it('comes from its file range, also if that is more than the socket takes at once', async () => {
    const large = Buffer.alloc(LARGE_BYTES, 'bytes of a file.');
    const calls = { bytes: 0, short: 0 };
    function sendTo(socket: number, position: number, length: number): number {
      let count = 0;
      try {
        count = writeSync(socket, large, position, length);
      } catch {
        // The socket is full.
      }
      calls.bytes += count;
      if (count < length) calls.short += 1;
      return count;
    }
    const part = { ...lazy(large), fileRange: { sendTo }, availableBytes: (at: number) => large.length - at };
    const { endpoint } = await serve((stream) => stream.sendParts!([Buffer.from('head'), part, Buffer.from('end')]));
    const { stream, messages } = call(endpoint);
    stream.send(Buffer.alloc(0));
    await waitUntil(() => messages.length === 1);
    expect(messages[0]!.equals(Buffer.concat([Buffer.from('head'), large, Buffer.from('end')]))).toBe(true);
    expect(calls.short).toBeGreaterThan(0);
    expect(calls.bytes).toBeGreaterThanOrEqual(LARGE_BYTES - 4096 * calls.short);
  });

  it('cancels the stream if a file range has left the page cache, and its disk stalls', async () => {
    const part = { ...lazy(content), fileRange: { sendTo: () => undefined }, load: () => new Promise<void>(() => {}) };
    const { endpoint } = await serve((stream) => stream.sendParts!([part]));
    const { stream, closed } = call(endpoint);
    stream.send(Buffer.alloc(0));
    expect(await closed).toMatchObject({ reason: 'reset' });
  });

  it('cancels the stream if a part cannot be read', async () => {
    const { endpoint, ends } = await serve((stream) => stream.sendParts!([lazy(content, 500_000)]));
    const { stream, messages, closed } = call(endpoint);
    stream.send(Buffer.alloc(0));
    expect(await closed).toMatchObject({ reason: 'reset' });
    await waitUntil(() => ends.length === 1);
    expect({ messages, ends }).toMatchObject({ messages: [], ends: [{ reason: 'cancelled' }] });
  });
});

describe('a framed stream', () => {
  it('sends file ranges only without TLS', () => {
    const sendsRanges = (socket: Socket) => {
      const stream = new FramedStream(socket, { onMessage() {}, onClosed() {} }, 1);
      stream.cancel();
      return stream.sendsFileRanges;
    };
    const sockets = { plaintext: sendsRanges(new Socket()), tls: sendsRanges(new TLSSocket(new Socket())) };
    expect(sockets).toEqual({ plaintext: true, tls: false });
  });

  it('passes on a large frame in memory that its receiver can keep, and frees that otherwise', () => {
    const frames: Buffer[] = [];
    const onFrame = (frame: Buffer) => void frames.push((frame[0] === 1 && holdBuffer(frame)) || frame);
    const ignore = () => undefined;
    const others = { onPreface: ignore, onEnd: ignore, onProtocolMismatch: ignore, onTooLarge: ignore };
    const reader = new FrameReader({ ...others, onFrame }, 2 * HELD_BYTES);
    reader.push(PREFACE);
    for (const byte of [1, 2]) reader.push(Buffer.concat([lengthBytes(HELD_BYTES), Buffer.alloc(HELD_BYTES, byte)]));
    expect(frames.map(({ length }) => length)).toEqual([HELD_BYTES, 0]);
    expect(frames[0]!.equals(Buffer.alloc(HELD_BYTES, 1))).toBe(true);
    freeBuffer(frames[0]!);
    expect(frames[0]).toHaveLength(0);
  });

  it('does not reuse a buffer that is still being sent', async () => {
    expect(await arriveWhole((stream) => stream.lend!(LARGE_BYTES))).toBe(true);
  });

  it('does not overwrite a lent buffer with a later message of other memory', async () => {
    let count = 0;
    expect(await arriveWhole((stream) => (count++ === 0 ? stream.lend!(LARGE_BYTES) : Buffer.alloc(LARGE_BYTES)))).toBe(
      true,
    );
  });

  it('planted bug: the check detects a buffer that is reused too early', async () => {
    let lent: Buffer | undefined;
    expect(await arriveWhole((stream) => (lent ??= stream.lend!(LARGE_BYTES)))).toBe(false);
  });

  it('distinguishes a server that closed the connection from one that is not listening', async () => {
    const { endpoint } = await serve((stream, message) => stream.send(message));
    const { stream, messages, closed } = call(endpoint);
    stream.send(Buffer.from('a'));
    await waitUntil(() => messages.length === 1);
    await server?.stop();
    expect(await closed).toMatchObject({ reason: 'reset' });
    expect(await call(endpoint).closed).toMatchObject({ reason: 'refused' });
  });

  it('fails for a method that is not served, and for a malformed host', async () => {
    const { endpoint } = await serve(() => undefined);
    expect(await call(endpoint, '/no.Such/Method').closed).toMatchObject({ reason: 'reset' });
    expect(await call({ host: 'a\0b', port: 70_000 }).closed).toMatchObject({ reason: 'reset' });
  });

  it('is rejected for a method that is served only over gRPC', async () => {
    const accept = jest.fn();
    server = createGrpcServer({ ...BARE_SERVER, host: '127.0.0.1', port: 0 });
    server.stream(METHOD, accept);
    expect(await call(await server.start()).closed).toMatchObject({ reason: 'reset' });
    expect(accept).not.toHaveBeenCalled();
  });

  it('treats a name that does not resolve as a timeout, not as a refused connection', async () => {
    expect(await call({ host: 'no..name', port: 9 }).closed).toMatchObject({ reason: 'timeout' });
  });

  it.each([
    ['announces too much', lengthBytes(END - 1)],
    ['sends requests and never reads', Buffer.alloc(400)],
  ])('is closed when its caller %s', async (_, bytes) => {
    const { endpoint, ends } = await serve((stream) => stream.send(Buffer.allocUnsafe(LARGE_BYTES)));
    const socket = connect(endpoint).on('error', () => undefined);
    socket.pause().write(Buffer.concat([PREFACE, lengthBytes(METHOD.length), Buffer.from(METHOD), bytes]));
    await waitUntil(() => ends.length === 1);
    expect(ends).toMatchObject([{ reason: 'cancelled' }]);
    socket.destroy();
  });

  it('falls back to gRPC if the server supports nothing else, also on a replacement channel', async () => {
    const proxy = createHttp2Server().listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const endpoint = { host: '127.0.0.1', port: (proxy.address() as AddressInfo).port };
    const connector = createGrpcConnector();
    expect(await call(endpoint, METHOD, connector.connect(endpoint, 'raft')).closed).toMatchObject({ reason: 'reset' });
    const { channel } = call(endpoint, METHOD, connector.connect(endpoint, 'raft'));
    expect((await once(proxy, 'stream'))[1]).toMatchObject({ ':path': METHOD });
    channel.close();
    proxy.close();
  });

  it('yields the same frames however its bytes are split', () => {
    const sizes = fc.array(fc.oneof(fc.nat(8), fc.nat(70_000)), { maxLength: 40 });
    const property = fc.property(sizes, fc.integer({ min: 97, max: 90_000 }), (lengths, step) => {
      const frames = lengths.map((length, index) => Buffer.alloc(length, `${index}.`));
      const all = Buffer.concat([
        PREFACE,
        ...frames.flatMap((each) => [lengthBytes(each.length), each]),
        lengthBytes(END),
      ]);
      const seen: string[] = [];
      const see = (what: string) => () => void seen.push(what);
      const others = { onPreface: see('<'), onEnd: see('>'), onProtocolMismatch: see('?'), onTooLarge: see('!') };
      const reader = new FrameReader({ ...others, onFrame: (frame) => see(frame.toString())() }, 70_000);
      for (let at = 0; at < all.length; at += step) reader.push(all.subarray(at, at + step));
      expect(seen).toEqual(['<', ...frames.map(String), '>']);
    });
    fc.assert(property, { seed: 55 });
  });
});
