import type { Socket } from 'node:net';
import type { LazyBytes, LentBytes } from '@milena/bytes';
import { ScriptedPeer } from '@milena/platform/testing';
import { ResponseWriter } from './response-writer';
import { FrameBufferPool } from './frame-buffer-pool';
import { SendScheduler } from './send-scheduler';

const MIB = 1024 * 1024;

/** Lazily read text whose letters vary by position. Counts the bytes that were read. */
class LateText implements LazyBytes {
  readBytes = 0;
  isInMemory = false;
  isLent = false;
  readonly fileRange = undefined;

  constructor(readonly length: number) {}

  read(target: Buffer, position: number): boolean {
    this.readBytes += target.length;
    for (let at = 0; at < target.length; at += 1) target[at] = 97 + ((position + at) % 23);
    return true;
  }

  get text(): string {
    const bytes = Buffer.alloc(this.length);
    this.read(bytes, 0);
    return bytes.toString();
  }

  availableBytes(position: number): number {
    return this.length - position;
  }

  async load(_position: number): Promise<void> {}

  lend(): LentBytes {
    const bytes = Buffer.from(this.text);
    this.isLent = true;
    return {
      bytes,
      release: () => {
        this.isLent = false;
        bytes.fill('!');
      },
    };
  }
}

/** Text that is available only in pieces of 1000 bytes, each after a `load` that `finishLoad` completes. */
class TextOnDisk extends LateText {
  finishLoad: ((error?: Error) => void) | undefined;
  #loadedUpTo = 0;

  override availableBytes(position: number): number {
    return Math.min(this.#loadedUpTo, this.length) - position;
  }

  override async load(position: number): Promise<void> {
    const error = await new Promise<Error | undefined>((resolve) => (this.finishLoad = resolve));
    if (error !== undefined) throw error;
    this.#loadedUpTo = position + 1000;
  }
}

/** Text that claims to be available, but can be read only once after each `load`. */
class EvictedText extends LateText {
  #isLoaded = false;

  override read(target: Buffer, position: number): boolean {
    const wasLoaded = this.#isLoaded;
    this.#isLoaded = false;
    return wasLoaded && super.read(target, position);
  }

  override async load(): Promise<void> {
    this.#isLoaded = true;
  }
}

class HastyBuffers extends FrameBufferPool {
  override lend(size: number): Buffer {
    const buffer = super.lend(size);
    super.recycle(buffer);
    return buffer;
  }

  override recycle(): void {}
}

function fixture(buffers = new FrameBufferPool(), turns = new SendScheduler(() => 0)) {
  const events = { sent: 0, taken: 0, broken: [] as unknown[] };
  const peer = new ScriptedPeer({ requests: [], reads: [0], highWaterMarkBytes: 1 });
  const output = new ResponseWriter(
    peer.socket as unknown as Socket,
    { buffers, turns },
    {
      onSent: (bytes) => (events.sent += bytes),
      onDrained: () => (events.taken += 1),
      onReadFailed: (error) => events.broken.push(error),
    },
  );
  return { buffers, events, peer, output };
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('the response writer', () => {
  it('reads lazy parts as the client reads, so a client that does not read holds one chunk', async () => {
    const { buffers, peer, output } = fixture();
    const late = new LateText(50 * MIB);
    output.send([Buffer.from('<'), late, Buffer.from('>')]);
    await turn();
    expect(late.readBytes).toBeLessThan(MIB);
    expect(buffers.lentBytes).toBeLessThan(MIB);
    peer.takeNext();
    await turn();
    expect(late.readBytes).toBeLessThan(MIB);
  });

  it('delivers lazy and plain parts complete and in order, and returns all buffers', async () => {
    const { buffers, events, peer, output } = fixture();
    const late = [300_000, 1, 131_072].map((length) => new LateText(length));
    output.send([Buffer.from('first '), ...late, Buffer.from(' last')]);
    output.send(Buffer.from('small'));
    output.send([Buffer.alloc(0), Buffer.alloc(200_000, 'x')]);
    do await turn();
    while (peer.takeNext());
    expect(peer.responses()).toEqual([
      `first ${late.map(({ text }) => text).join('')} last`,
      'small',
      'x'.repeat(200_000),
    ]);
    expect(buffers.lentBytes).toBe(0);
    expect(events.taken).toBe(1);
  });

  it.each([
    ['are not mixed with those of another who reads at the same time', new FrameBufferPool(), true],
    ['planted: are, when a buffer is given back too early', new HastyBuffers(), false],
  ])('%s', async (_, buffers, areComplete) => {
    const clients = ['a', 'b'].map((letter) => ({ ...fixture(buffers), text: letter.repeat(MIB) }));
    for (const { output, text } of clients) output.send(Buffer.from(text));
    do await turn();
    while (clients.filter(({ peer }) => peer.takeNext()).length > 0);
    expect(clients.every(({ peer, text }) => peer.responses()[0] === text)).toBe(areComplete);
  });

  it('borrows a large part that is in memory for a client that keeps reading, until the socket has sent it', async () => {
    const { buffers, peer, output } = fixture();
    const parts = [MIB, 300_000, 300_000].map((length) => Object.assign(new LateText(length), { isInMemory: true }));
    output.send([parts[0]!, Buffer.from('-'), Buffer.alloc(0), parts[1]!, parts[2]!]);
    const borrowed = new Map<number, number>();
    do {
      await turn();
      parts.forEach(({ isLent }, index) => isLent && borrowed.set(index, buffers.lentBytes));
    } while (peer.takeNext());
    expect([...borrowed]).toEqual([1, 2].map((index) => [index, 300_000]));
    expect(peer.responses()[0] === `${parts[0]!.text}-${parts[1]!.text}${parts[2]!.text}`).toBe(true);
    expect([buffers.lentBytes, parts.some(({ isLent }) => isLent)]).toEqual([0, false]);
  });

  it.each([
    [false, MIB],
    [true, 128 * 1024],
  ])('for a client that keeps reading (TLS: %s) writes chunks of up to %d bytes', async (isEncrypted, chunkBytes) => {
    const { buffers, peer, output } = fixture();
    if (isEncrypted) Object.assign(peer.socket, { encrypted: true });
    output.send([new LateText(3 * MIB)]);
    let largest = 0;
    do {
      await turn();
      largest = Math.max(largest, buffers.lentBytes);
    } while (peer.takeNext());
    expect(largest).toBe(chunkBytes);
  });

  it('waits for a part that must be loaded, and sends later responses after it', async () => {
    const { peer, output } = fixture();
    const slow = new TextOnDisk(2500);
    output.send([slow]);
    output.send(Buffer.from('next'));
    for (const readBytes of [0, 1000, 2000]) {
      do await turn();
      while (peer.takeNext());
      expect(slow.readBytes).toBe(readBytes);
      slow.finishLoad?.();
    }
    do await turn();
    while (peer.takeNext());
    expect(peer.responses()).toEqual([slow.text, 'next']);
  });

  it('loads the bytes that were evicted after they were found available', async () => {
    const { buffers, events, peer, output } = fixture();
    output.send([Buffer.from('<'), new EvictedText(MIB), Buffer.from('>')]);
    do await turn();
    while (peer.takeNext());
    expect(peer.responses()).toEqual([`<${new LateText(MIB).text}>`]);
    expect({ broken: events.broken, lentBytes: buffers.lentBytes }).toEqual({ broken: [], lentBytes: 0 });
  });

  it('reports a part that cannot be loaded, and sends nothing after it', async () => {
    const { events, peer, output } = fixture();
    const slow = new TextOnDisk(2500);
    output.send([slow]);
    output.send(Buffer.from('next'));
    do await turn();
    while (peer.takeNext());
    slow.finishLoad?.(new Error('EIO'));
    await turn();
    expect([events.broken, events.sent]).toEqual([[new Error('EIO')], 4]);
  });

  it('uses small chunks when many clients do not read', async () => {
    const buffers = new FrameBufferPool();
    for (let client = 0; client < 2000; client += 1) fixture(buffers).output.send([new LateText(MIB)]);
    await turn();
    expect(buffers.lentBytes).toBeLessThan(100 * MIB);
  });

  it('holds responses until the end of the turn, also if each was queued in a tick of its own, as with TLS records', async () => {
    const { events, output } = fixture();
    for (const text of ['one', 'two']) {
      output.send(Buffer.from(text));
      await new Promise<void>((resolve) => process.nextTick(resolve));
    }
    expect(events.sent).toBe(0);
    await turn();
    expect(events.sent).toBe(14);
  });

  it('sends in time slices, so hundreds of large responses do not delay a small one', async () => {
    const buffers = new FrameBufferPool();
    const large: ReturnType<typeof fixture>[] = [];
    const sentBytes = (): number => large.reduce((sum, { events }) => sum + events.sent, 0);
    // Sending 1 MiB takes 1 ms on this clock.
    const turns = new SendScheduler(() => sentBytes() / MIB);
    for (let client = 0; client < 100; client += 1) large.push(fixture(buffers, turns));
    for (const { output } of large) output.send([new LateText(200_000)]);
    const small = fixture(buffers, turns);
    small.output.send(Buffer.from('little'));
    await turn();
    expect(small.events.sent).toBe(10);
    for (let before = 0; sentBytes() > before; await turn()) {
      expect(sentBytes() - before).toBeLessThan(3 * MIB);
      before = sentBytes();
    }
    expect(Math.min(...large.map(({ events }) => events.sent))).toBeGreaterThan(0);
  });

  it('fails at the first lazy part that can no longer be read', async () => {
    const { buffers, events, output } = fixture();
    const gone = new LateText(10);
    gone.read = () => {
      throw new Error('deleted');
    };
    output.send([Buffer.from('half'), gone]);
    await turn();
    expect(events).toMatchObject({ sent: 0, broken: [new Error('deleted')] });
    expect([buffers.lentBytes, output.backlogBytes]).toEqual([0, 0]);
  });
});
