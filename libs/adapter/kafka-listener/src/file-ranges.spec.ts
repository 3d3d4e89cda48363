import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { FileRange, LazyBytes, LentBytes } from '@milena/bytes';
import { FrameBufferPool } from './frame-buffer-pool';
import { ResponseWriter } from './response-writer';
import { SendScheduler } from './send-scheduler';

const MIB = 1024 * 1024;
/** More than the buffers of two sockets hold. */
const CONTENT = randomBytes(24 * MIB);

/** Like `sendfile`, it writes to the descriptor behind Node's back. */
class FakeFile implements LazyBytes, FileRange {
  readonly fileRange = this;
  readonly isInMemory = false;
  readonly content: Buffer;
  isCached = true;
  calls = 0;

  constructor(readonly length: number) {
    this.content = CONTENT.subarray(0, length);
  }

  sendTo(socket: number, position: number, length: number): number | undefined {
    this.calls += 1;
    if (!this.isCached) return undefined;
    try {
      return writeSync(socket, this.content, position, length);
    } catch {
      return 0;
    }
  }

  read(target: Buffer, position: number): boolean {
    this.content.copy(target, 0, position);
    return true;
  }

  availableBytes(position: number): number {
    return this.length - position;
  }

  async load(): Promise<void> {}

  lend(): LentBytes {
    throw new Error('not in memory');
  }
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function framed(...parts: readonly Buffer[]): Buffer {
  const frame = Buffer.concat([Buffer.alloc(4), ...parts]);
  frame.writeInt32BE(frame.length - 4);
  return frame;
}

describe('a response with file ranges', () => {
  let client: Socket;
  let socket: Socket;
  let output: ResponseWriter;
  let buffers: FrameBufferPool;
  let sent: { memory: number; file: number };

  beforeEach(async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    client = connect((server.address() as AddressInfo).port, '127.0.0.1').pause();
    [socket] = (await once(server, 'connection')) as [Socket];
    server.close();
    socket.on('error', () => undefined).on('close', () => output.abandon());
    buffers = new FrameBufferPool();
    sent = { memory: 0, file: 0 };
    output = new ResponseWriter(
      socket,
      { buffers, turns: new SendScheduler(() => 0) },
      {
        onSent: (bytes, source) => (sent[source] += bytes),
        onDrained: () => undefined,
        onReadFailed: (error) => socket.destroy(error as Error),
      },
    );
  });

  afterEach(() => [client, socket].forEach((each) => each.destroy()));

  async function received(): Promise<Buffer> {
    output.end();
    return Buffer.concat((await client.toArray()) as Buffer[]);
  }

  async function untilFull(): Promise<void> {
    while (socket.writableLength === 0) await turn();
  }

  it('sends large ranges from their file, copies small ones, and counts both', async () => {
    const large = new FakeFile(300_000);
    const small = new FakeFile(100_000);
    output.send([Buffer.from('<'), large, Buffer.from('|'), small, Buffer.from('>')]);
    const expected = framed(Buffer.from('<'), large.content, Buffer.from('|'), small.content, Buffer.from('>'));
    expect((await received()).equals(expected)).toBe(true);
    expect({ large: large.calls > 0, small: small.calls > 0 }).toEqual({ large: true, small: false });
    expect(sent.file).toBeGreaterThan(0);
    expect(sent.file + sent.memory).toBe(expected.length);
  });

  it('does not overtake the bytes that Node has queued', async () => {
    const file = new FakeFile(MIB);
    output.send(CONTENT);
    output.send([file]);
    await untilFull();
    output.flush();
    expect(file.calls).toBe(0);
    expect((await received()).equals(Buffer.concat([framed(CONTENT), framed(file.content)]))).toBe(true);
    expect(sent.file).toBeGreaterThan(0);
  });

  it('holds 4 KiB for a slow reader, does not poll its socket, and continues from the file', async () => {
    const file = new FakeFile(CONTENT.length);
    output.send([file]);
    await untilFull();
    const { calls } = file;
    output.flush();
    expect({ calls: file.calls, queued: socket.writableLength }).toEqual({ calls, queued: 4096 });
    expect(output.backlogBytes).toBeGreaterThan(MIB);
    expect((await received()).equals(framed(CONTENT))).toBe(true);
    expect(sent.file).toBeGreaterThan(0.8 * CONTENT.length);
    expect(sent.file + sent.memory).toBe(CONTENT.length + 4);
  });

  it('reads the rest of a range that has left the cache', async () => {
    const file = new FakeFile(CONTENT.length);
    output.send([file]);
    await untilFull();
    file.isCached = false;
    expect((await received()).equals(framed(CONTENT))).toBe(true);
  });

  it('never uses the descriptor of a socket that was closed, whose number another file may get', async () => {
    const file = new FakeFile(MIB);
    output.send([file]);
    socket.destroy();
    output.flush();
    await once(socket, 'close');
    await turn();
    expect(file.calls).toBe(0);
  });

  it('stops, and frees its buffer, when the client resets the connection', async () => {
    output.send([new FakeFile(CONTENT.length)]);
    await untilFull();
    client.resetAndDestroy();
    await new Promise((resolve) => socket.once('close', resolve));
    expect({ backlog: output.backlogBytes, lent: buffers.lentBytes }).toEqual({ backlog: 0, lent: 0 });
  });

  it('does not write past TLS', async () => {
    const file = new FakeFile(MIB);
    Object.assign(socket, { encrypted: true });
    output.send([file]);
    expect((await received()).equals(framed(file.content))).toBe(true);
    expect(file.calls).toBe(0);
  });
});
