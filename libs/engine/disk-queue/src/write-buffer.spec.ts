import fc from 'fast-check';
import type { DiskWriter } from '@milena/platform';
import { EXECUTORS, setUp, textOf } from './testing/queue-fixture';

/** Returns a queue with an open file, and the sizes of the memory that the queue has allocated. */
async function watched(executor: (typeof EXECUTORS)[number], bufferBytes: number) {
  const allocated: number[] = [];
  const wrap = (writer: DiskWriter) => ({
    allocate: (bytes: number) => (allocated.push(bytes), writer.allocate(bytes)),
  });
  const subject = setUp({ executor, bufferBytes, wrap });
  const file = subject.disk.open('/data/log', { create: true });
  await subject.time.advance(10);
  return { ...subject, file, allocated };
}

describe('the write buffer', () => {
  it.each([
    ['thread', 1024 * 1024],
    ['same-thread', 64 * 1024],
  ] as const)('has no memory before the first write, and then one chunk: %s', async (executor, bytes) => {
    const { file, allocated } = await watched(executor, 1024 ** 3);
    expect(allocated).toEqual([]);
    file.pwrite(Buffer.from('x'), 0);
    expect(allocated).toEqual([bytes]);
  });

  it.each([
    ['thread', 32, 200 - 64],
    ['same-thread', 1, 0],
  ] as const)('reuses its memory once that is written: %s', async (executor, chunks, cachedFrom) => {
    const { time, file, allocated } = await watched(executor, 64);
    for (let at = 0; at < 200; at += 1) {
      file.pwrite(Buffer.from('x'), at);
      await time.advance(5);
    }
    expect({ chunks: allocated.length, cachedFrom: file.cachedFrom() }).toEqual({ chunks, cachedFrom });
  });

  it('reuses a chunk whose write was the last to be executed', async () => {
    const { time, file, allocated } = await watched('thread', 64);
    file.pwrite(Buffer.alloc(2), 0);
    await time.advance(10);
    file.pwrite(Buffer.alloc(64), 2);
    expect(allocated).toHaveLength(32);
  });

  it('keeps apart the bytes of two files in one chunk', async () => {
    const { disk, file } = await watched('thread', 1024);
    file.pwrite(Buffer.from('a'), 1);
    disk.open('/data/other', { create: true }).pwrite(Buffer.from('xx'), 0);
    file.pwrite(Buffer.from('b'), 2);
    const bytes = Buffer.alloc(2);
    expect([file.peek(bytes, 1), bytes.toString()]).toEqual([2, 'ab']);
  });

  it.each(EXECUTORS)('grows rather than overwrite unwritten bytes: %s', async (executor) => {
    const { time, target, file, allocated } = await watched(executor, 64);
    const text = 'abcdefg'.repeat(20);
    target.setCapacity(0);
    for (let at = 0; at < text.length; at += 1) file.pwrite(Buffer.from(text.charAt(at)), at);
    target.setCapacity(Infinity);
    await time.advance(500);
    expect({ text: textOf(target, file.path), chunks: allocated.length }).toEqual({ text, chunks: 70 });
  });

  it('serves the bytes of a file from the last gap to its end, and never wrong ones', async () => {
    const step = fc.tuple(fc.constantFrom('append', 'append', 'other', 'write', 'truncate'), fc.nat(20), fc.nat(5));
    await fc.assert(
      fc.asyncProperty(fc.array(step, { maxLength: 15, size: 'max' }), async (steps) => {
        const { disk, file } = await watched('thread', 128);
        const other = disk.open('/data/other', { create: true });
        let content = Buffer.alloc(0);
        let from = 0;
        let to = 0;
        for (const [index, [kind, number, more]] of steps.entries()) {
          const bytes = Buffer.from(Array.from({ length: more + 1 }, (_, at) => 1 + 8 * index + at));
          const position = kind === 'append' ? content.length : number;
          if (kind === 'other') other.pwrite(bytes, other.size());
          else if (kind === 'truncate') {
            file.truncate(position);
            content = Buffer.concat([content], position);
            to = Math.min(to, position);
            from = Math.min(from, to);
          } else {
            file.pwrite(bytes, position);
            content = Buffer.concat([content], Math.max(content.length, position + bytes.length));
            bytes.copy(content, position);
            if (position < from || position > to) from = position;
            to = position + bytes.length;
          }
          expect(file.cachedFrom()).toBe(to === content.length ? from : content.length);
          const peek = (start: number, end: number) => {
            const target = Buffer.alloc(end - start);
            return file.peek(target, start) === undefined ? undefined : target.toString('hex');
          };
          if (from + 1 < to) expect(peek(from + 1, to)).toBe(content.toString('hex', from + 1, to));
          if (from < to - 1) expect(peek(from, to - 1)).toBe(content.toString('hex', from, to - 1));
          if (from > 0) expect(peek(from - 1, to)).toBeUndefined();
          if (to < content.length) expect(peek(from, to + 1)).toBeUndefined();
        }
      }),
      { numRuns: 100, seed: 1 },
    );
  });
});
