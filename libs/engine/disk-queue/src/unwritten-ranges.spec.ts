import fc from 'fast-check';
import type { DiskChange, FileSlot } from '@milena/platform';
import { UnwrittenRanges } from './unwritten-ranges';

const slot: FileSlot = { path: '/log', file: undefined };
const SIZE_MAX = 24;

/** Returns the content of a file after a change. */
function changed(content: Buffer, change: DiskChange): Buffer {
  if (change.kind === 'truncate') return Buffer.concat([content], change.size);
  if (change.kind !== 'pwrite') return content;
  const result = Buffer.concat([content], Math.max(content.length, change.position + change.length));
  change.buffer.copy(result, change.position, change.start, change.start + change.length);
  return result;
}

it('turns what is on disk into what the queued changes will leave, and knows which bytes those change', () => {
  const step = fc.tuple(fc.constantFrom('write', 'write', 'extend', 'truncate', 'finish'), fc.nat(16), fc.nat(3));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 25, size: 'max' }), (steps) => {
      const ranges = new UnwrittenRanges();
      const pending: { change: DiskChange; isFinished: boolean }[] = [];
      let stored: Buffer = Buffer.alloc(8, 0xff);
      for (const [index, [kind, position, more]] of steps.entries()) {
        const last = pending.at(-1);
        if (kind === 'finish') {
          for (const source of pending.splice(0, more)) {
            stored = changed(stored, source.change);
            source.isFinished = true;
            ranges.finished(source);
          }
        } else if (kind === 'extend' && last?.change.kind === 'pwrite' && last.change.length < 5) {
          const end = last.change.position + last.change.length;
          last.change.length += 1;
          ranges.add(last, end, end + 1);
        } else {
          const buffer = Buffer.from(Array.from({ length: 8 }, (_, at) => 1 + 8 * index + at));
          const write = { kind: 'pwrite', slot, buffer, start: 2, length: more + 1, position } as const;
          const change: DiskChange = kind === 'truncate' ? { kind, slot, size: position } : write;
          const source = { change, isFinished: false };
          pending.push(source);
          ranges.add(source, position, kind === 'truncate' ? Infinity : position + write.length);
        }
        const expected = pending.reduce((content, { change }) => changed(content, change), stored);
        const target = Buffer.alloc(Math.max(0, Math.min(5, expected.length - position)), 0xee);
        const count = ranges.capture(target, position)(stored.subarray(position).copy(target));
        expect(target.toString('hex', 0, count)).toBe(expected.toString('hex', position, position + 5));
        const touches = (at: number) => (change: DiskChange) =>
          change.kind === 'pwrite'
            ? change.position <= at && at < change.position + change.length
            : change.kind === 'truncate' && change.size <= at;
        const bytes = Array.from({ length: SIZE_MAX }, (_, at) => at);
        const lastChange = (at: number) => pending.map(({ change }) => change).findLast(touches(at));
        const isAllQueued = [0, 1, 2].every((at) => lastChange(position + at)?.kind === 'pwrite');
        const queued = Buffer.alloc(3);
        expect(ranges.read(queued, position) && queued.toString('hex')).toBe(
          isAllQueued && expected.toString('hex', position, position + 3),
        );
        if (more === 0) expect(ranges.from).toBe(bytes.find((at) => lastChange(at) !== undefined) ?? Infinity);
        expect(bytes.filter((at) => ranges.overlaps(at, 1)).join()).toBe(
          bytes.filter((at) => lastChange(at) !== undefined).join(),
        );
      }
    }),
    { numRuns: 150, seed: 1 },
  );
});

it('passes on that a file has lost its end, unless a change is queued', () => {
  const ranges = new UnwrittenRanges();
  const source = { change: { kind: 'truncate', slot, size: 9 } as const, isFinished: false };
  ranges.add(source, 9, Infinity);
  expect(ranges.capture(Buffer.alloc(4), 0)(1)).toBe(4);
  source.isFinished = true;
  ranges.finished(source);
  expect(ranges.capture(Buffer.alloc(4), 0)(1)).toBe(1);
});

it('forgets the finished changes of a file that always has a queued one', () => {
  const ranges = new UnwrittenRanges();
  let looks = 0;
  const sources = Array.from({ length: 1000 }, (_, position) => {
    const change: DiskChange = { kind: 'pwrite', slot, buffer: Buffer.alloc(1), start: 0, length: 1, position };
    const source = {
      change,
      isDone: false,
      get isFinished() {
        looks += 1;
        return this.isDone;
      },
    };
    ranges.add(source, position, position + 1);
    return source;
  });
  for (const source of sources.slice(0, -1)) ranges.finished(Object.assign(source, { isDone: true }));
  expect(looks).toBeLessThan(3000);
  looks = 0;
  expect(ranges.overlaps(0, 1000)).toBe(true);
  expect(looks).toBeLessThan(5);
});
