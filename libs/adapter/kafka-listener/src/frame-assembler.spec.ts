import fc from 'fast-check';
import { holdBuffer, LARGE_BYTES } from '@milena/bytes';
import { BadFrameSize, FrameAssembler } from './frame-assembler';
import { FrameBufferPool } from './frame-buffer-pool';

function framed(...bodies: readonly string[]): Buffer {
  return Buffer.concat(
    bodies.map((body) => {
      const prefix = Buffer.alloc(4);
      prefix.writeInt32BE(body.length);
      return Buffer.concat([prefix, Buffer.from(body)]);
    }),
  );
}

function collect(assembler: FrameAssembler, chunks: readonly Buffer[]): string[] {
  const bodies: string[] = [];
  for (const chunk of chunks) {
    const reused = Buffer.from(chunk);
    assembler.push(reused, (frame) => bodies.push(frame.bytes.toString()) > 0);
    reused.fill(0);
  }
  return bodies;
}

describe('FrameAssembler', () => {
  const bodies = ['a', 'second', 'x'.repeat(5_000)];
  const stream = framed(...bodies);

  it.each([1, 2, 3, 7, 4_999, stream.length])('yields the same frames when bytes arrive %i at a time', (step) => {
    const chunks: Buffer[] = [];
    for (let at = 0; at < stream.length; at += step) chunks.push(stream.subarray(at, at + step));
    expect(collect(new FrameAssembler(new FrameBufferPool(), 10_000), chunks)).toEqual(bodies);
  });

  it('joins a frame that arrived in many chunks', () => {
    const body = Array.from({ length: 700_000 }, (_, index) => index.toString(36)).join('');
    const buffers = new FrameBufferPool();
    const chunks: Buffer[] = [];
    const large = framed(body, 'next');
    for (let at = 0; at < large.length; at += 100_001) chunks.push(large.subarray(at, at + 100_001));
    expect(collect(new FrameAssembler(buffers, 10_000_000), chunks)).toEqual([body, 'next']);
  });

  it('needs little more than the size of a large frame, whose handler can keep it without a copy', () => {
    const size = 2 * LARGE_BYTES;
    const buffers = new FrameBufferPool();
    const lend = buffers.lend.bind(buffers);
    let peakBytes = 0;
    buffers.lend = (bytes) => {
      const buffer = lend(bytes);
      peakBytes = Math.max(peakBytes, buffers.lentBytes);
      return buffer;
    };
    const assembler = new FrameAssembler(buffers, size);
    const piece = Buffer.alloc(256 * 1024, 'x');
    let held: Buffer | undefined;
    const prefix = Buffer.alloc(4);
    prefix.writeInt32BE(size);
    for (const chunk of [prefix, ...Array<Buffer>(size / piece.length).fill(piece)]) {
      assembler.push(chunk, ({ bytes, buffer }) => {
        held = holdBuffer(bytes);
        buffers.recycle(buffer);
        return true;
      });
    }
    expect(peakBytes).toBeLessThanOrEqual(size + size / 8);
    expect(held?.equals(Buffer.alloc(size, 'x'))).toBe(true);
  });

  /** Reads `bytes` as a socket would, at most `step` at a time. Returns the frames, and the bytes that needed a copy. */
  function readToTargets(bytes: Buffer, step: number) {
    const buffers = new FrameBufferPool();
    const assembler = new FrameAssembler(buffers, 10_000_000);
    const shared = Buffer.alloc(256 * 1024);
    const frames: Buffer[] = [];
    let copiedBytes = 0;
    for (let at = 0; at < bytes.length;) {
      const target = assembler.nextTarget(shared);
      const count = bytes.copy(target, 0, at, at + step);
      at += count;
      if (target.buffer === shared.buffer) copiedBytes += count;
      assembler.push(target.subarray(0, count), (frame) => {
        frames.push(framed(frame.bytes.toString()));
        buffers.recycle(frame.buffer);
        return true;
      });
    }
    return { isSame: Buffer.concat(frames).equals(bytes), copiedBytes };
  }

  it('yields the same frames when they are read to the memory that it offers', () => {
    const size = fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 400_000 }), fc.constant(2_200_000));
    const step = fc.integer({ min: 1_000, max: 300_000 });
    const property = fc.property(fc.array(size, { maxLength: 5 }), step, (sizes, bytes) => {
      const all = framed(...sizes.map((length, index) => Buffer.alloc(length, `frame ${index}`).toString()));
      return readToTargets(all, bytes).isSame;
    });
    fc.assert(property, { numRuns: 25 });
  });

  it('copies only the head of a large frame that follows another', () => {
    const copiedOf = (count: number) =>
      readToTargets(framed(...Array<string>(count).fill('x'.repeat(300_000))), 1_000_000).copiedBytes;
    expect(copiedOf(11) - copiedOf(1)).toBe(10 * 4096);
  });

  it('returns the bytes consumed when the callback stops it, and resumes from there', () => {
    const assembler = new FrameAssembler(new FrameBufferPool(), 10_000);
    const consumed = assembler.push(stream, () => false);
    expect(consumed).toBe(5);
    expect(collect(assembler, [stream.subarray(consumed)])).toEqual(bodies.slice(1));
  });

  it.each([-1, 0, 10_001, 0x7fffffff, -0x80000000])('rejects a size of %i before it allocates a buffer', (size) => {
    const buffers = new FrameBufferPool();
    const prefix = Buffer.alloc(8);
    prefix.writeInt32BE(size);
    expect(() => new FrameAssembler(buffers, 10_000).push(prefix, () => true)).toThrow(BadFrameSize);
    expect(buffers.lentBytes).toBe(0);
  });

  it('allocates little for a frame that declares a huge size and sends few bytes', () => {
    const buffers = new FrameBufferPool();
    const assembler = new FrameAssembler(buffers, 100 * 1024 * 1024);
    const prefix = Buffer.alloc(14);
    prefix.writeInt32BE(100 * 1024 * 1024);
    assembler.push(prefix, () => true);
    expect(buffers.lentBytes).toBeLessThanOrEqual(64 * 1024);
    assembler.abandon();
  });

  it('allocates at most eight times the bytes received of a frame that declares a huge size', () => {
    const buffers = new FrameBufferPool();
    const assembler = new FrameAssembler(buffers, 100 * 1024 * 1024);
    const prefix = Buffer.alloc(4);
    prefix.writeInt32BE(100 * 1024 * 1024);
    assembler.push(prefix, () => true);
    assembler.push(Buffer.alloc(3 * 1024 * 1024), () => true);
    expect(buffers.lentBytes).toBeLessThanOrEqual(24 * 1024 * 1024);
    assembler.abandon();
    expect(buffers.lentBytes).toBe(0);
  });
});

describe('FrameBufferPool', () => {
  it('reuses a returned buffer, and never one that is still in use', () => {
    const buffers = new FrameBufferPool();
    const first = buffers.lend(100_000);
    expect(buffers.lend(100_000)).not.toBe(first);
    buffers.recycle(first);
    expect(buffers.lend(90_000)).toBe(first);
  });

  it('pools no more bytes than its limit', () => {
    const buffers = new FrameBufferPool(200_000);
    const lent = [buffers.lend(100_000), buffers.lend(100_000)];
    for (const buffer of lent) buffers.recycle(buffer);
    const again = [buffers.lend(100_000), buffers.lend(100_000)];
    expect(again.filter((buffer) => lent.includes(buffer))).toHaveLength(1);
  });

  it('frees the buffers that were not used between two trims', () => {
    const buffers = new FrameBufferPool();
    const lent = [buffers.lend(100_000), buffers.lend(100_000), buffers.lend(100_000)];
    for (const buffer of lent) buffers.recycle(buffer);
    buffers.trim();
    const needed = buffers.lend(100_000);
    buffers.recycle(needed);
    buffers.trim();
    const again = [buffers.lend(100_000), buffers.lend(100_000)];
    expect(again.filter((buffer) => lent.includes(buffer))).toEqual([needed]);
  });
});
