import fc from 'fast-check';
import { DiskError, type Disk, type DiskFile } from '@milena/platform';
import { createMemoryDisk } from '@milena/platform/testing';
import { EXECUTORS, ROOT, setUp, textOf, treeOf, write } from './testing/queue-fixture';

describe('a write-behind disk', () => {
  it('reads written bytes from the disk, so that corruption shows, and unwritten ones from memory', async () => {
    const { time, target, disk, queue } = setUp();
    const file = disk.open(`${ROOT}/a`, { create: true, onDemand: true });
    file.pwrite(Buffer.from('b'), 0);
    await time.resolve(Promise.resolve(queue.drained()));
    target.flipBits(file.path, 0, 1);
    file.pwrite(Buffer.from('x'), 1);
    const written = Buffer.alloc(1);
    const unwritten = Buffer.alloc(1);
    await time.resolve(file.read(written, 0));
    target.stall();
    file.pwrite(Buffer.from('y'), 2);
    await time.resolve(file.read(unwritten, 2));
    expect({ written: written.toString(), unwritten: unwritten.toString() }).toEqual({ written: 'c', unwritten: 'y' });
  });

  it('reports the cache of an evicted file without reopening it, which a failed queue would reject', () => {
    const { disk, queue } = setUp();
    const [evicted] = ['a', 'b', 'c', 'd'].map((name) =>
      disk.open(`${ROOT}/${name}`, { create: true, onDemand: true }),
    );
    const { queued } = queue;
    expect(evicted?.cachedFrom()).toBe(0);
    expect(queue.queued).toBe(queued);
  });

  it('touches the disk only when its writer runs, and reports that', async () => {
    const { time, target, disk, queue } = setUp();
    target.stall();
    disk.makeDirectory('/data/a');
    write(disk, '/data/a/log', 'one');
    let calls = 0;
    queue.afterWritten(queue.queued, () => (calls += 1));
    await time.advance(500);
    expect({ seen: treeOf(disk), stored: treeOf(target) }).toEqual({ seen: { a: { log: 'one' } }, stored: {} });
    expect(queue).toMatchObject({ written: 0, queuedBytes: 3, waitedMs: 500, blockingReads: 0 });
    expect(calls).toBe(0);
    target.unstall();
    await time.advance(100);
    expect(treeOf(target)).toEqual({ a: { log: 'one' } });
    expect(queue).toMatchObject({ written: queue.queued, queuedBytes: 0, waitedMs: 0 });
    expect(calls).toBe(1);
  });

  it('syncs a file and its directory after their queued changes', async () => {
    const { time, target, disk } = setUp();
    const file = write(disk, '/data/log', 'one');
    await time.resolve(Promise.all([file.fdatasync(), disk.fsyncDirectory(ROOT)]));
    await target.fsyncDirectory('/');
    expect(target.readDurable('/data/log')?.toString()).toBe('one');
  });

  it('fails a sync that has waited for writes while another one of its file has failed', async () => {
    const { time, target, disk } = setUp();
    const file = write(disk, '/data/log', 'one');
    await time.advance(10);
    target.fail({ operation: 'fdatasync', code: 'EIO', times: 1 });
    const first = file.fdatasync();
    file.pwrite(Buffer.from('two'), 3);
    const outcomes = await time.resolve(Promise.allSettled([first, disk.open(file.path).fdatasync()]));
    expect(outcomes).toMatchObject([{ reason: { code: 'EIO' } }, { reason: { code: 'EIO' } }]);
  });

  it('reports each completed sync of a file or directory', async () => {
    const { time, disk, queue } = setUp();
    let calls = 0;
    queue.watchSyncs(() => (calls += 1));
    const syncs = [disk.open('/data/log', { create: true }).fdatasync(), disk.fsyncDirectory(ROOT)];
    expect(calls).toBe(0);
    await time.resolve(Promise.all(syncs));
    expect(calls).toBe(2);
  });

  it('syncs a directory that is renamed meanwhile under its new name', async () => {
    const { time, target, disk } = setUp();
    disk.makeDirectory('/data/a');
    write(disk, '/data/a/log', 'one');
    const synced = disk.fsyncDirectory('/data/a');
    disk.rename('/data/a', '/data/b');
    await time.resolve(Promise.all([synced, disk.fsyncDirectory(ROOT), target.fsyncDirectory('/')]));
    expect(target.listDurable('/data/b')).toEqual(['log']);
  });

  it('waits for free space with its writes, and lets the deletion that frees it go first', async () => {
    const { time, target, disk, queue, events } = setUp({
      prepare: (plain) => write(plain, '/data/old', 'x'.repeat(10)),
    });
    target.setCapacity(12);
    const file = write(disk, '/data/log', 'abcde');
    await expect(time.resolve(file.fdatasync())).rejects.toMatchObject({ code: 'ENOSPC', isOutOfSpace: true });
    file.pwrite(Buffer.from('fg'), 5);
    await time.advance(1000);
    expect({ text: textOf(disk, '/data/log'), events }).toEqual({ text: 'abcdefg', events: ['ENOSPC'] });
    expect(queue).toMatchObject({ written: 1, queuedBytes: 7, failure: undefined });
    disk.removeFile('/data/old');
    await time.advance(300);
    await time.resolve(file.fdatasync());
    expect({ stored: treeOf(target), waitedMs: queue.waitedMs }).toEqual({ stored: { log: 'abcdefg' }, waitedMs: 0 });
  });

  it('drops the waiting writes of a removed file', async () => {
    const { time, target, disk, queue } = setUp();
    target.setCapacity(2);
    write(disk, '/data/cleaned', 'abcde').close();
    await time.advance(50);
    disk.removeFile('/data/cleaned');
    await time.advance(300);
    expect(queue).toMatchObject({ written: queue.queued, queuedBytes: 0 });
  });

  it('changes the names of one directory in order while a file cannot be created, and those of others at once', async () => {
    const prepare = (plain: Disk): void => {
      for (const dir of ['/data/a', '/data/b']) {
        plain.makeDirectory(dir);
        write(plain, `${dir}/log`, 'x');
      }
    };
    const { time, target, disk } = setUp({ prepare });
    target.fail({ operation: 'open', code: 'ENOSPC', pathIncludes: 'marker' });
    disk.open('/data/a/marker', { create: true }).close();
    for (const dir of ['/data/a', '/data/b']) {
      disk.rename(`${dir}/log`, `${dir}/log.deleted`);
      disk.removeFile(`${dir}/log.deleted`);
    }
    await time.resolve(disk.fsyncDirectory('/data/b'));
    await expect(time.resolve(disk.fsyncDirectory('/data/a'))).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(treeOf(target)).toEqual({ a: { log: 'x' }, b: {} });
    target.clearFaults();
    await time.advance(300);
    expect(treeOf(target)).toEqual({ a: { marker: '' }, b: {} });
  });

  it('waits for a descriptor instead of failing', async () => {
    const { time, target, disk, events } = setUp();
    target.fail({ operation: 'open', code: 'EMFILE', times: 3 });
    await time.resolve(write(disk, '/data/log', 'one').fdatasync());
    expect({ stored: treeOf(target), events }).toEqual({ stored: { log: 'one' }, events: [] });
  });

  it('executes nothing after a change that has failed, and never reports it as written', async () => {
    const { time, target, disk, queue, events } = setUp();
    target.fail({ operation: 'pwrite', code: 'EIO', times: 1 });
    const file = write(disk, '/data/log', 'one');
    disk.rename('/data/log', '/data/renamed');
    await expect(time.resolve(file.fdatasync())).rejects.toMatchObject({ code: 'EIO' });
    await time.advance(300);
    expect({ stored: treeOf(target), events }).toEqual({ stored: { log: '' }, events: ['failed with EIO'] });
    expect(queue.written).toBeLessThan(2);
    expect(() => file.pwrite(Buffer.from('x'), 3)).toThrow(DiskError);
    file.close();
    await time.resolve(queue.close());
  });

  it('fails only the reads of a file that another process has removed', async () => {
    const { time, target, disk, queue } = setUp({ prepare: (plain) => write(plain, '/data/log', 'one') });
    target.removeFile('/data/log');
    await expect(time.resolve(disk.open('/data/log').read(Buffer.alloc(3), 0))).rejects.toMatchObject({
      code: 'ENOENT',
    });
    expect(queue.failure).toBeUndefined();
  });

  it('does not overwrite a file that another process has created', async () => {
    const { time, target, disk, events } = setUp();
    write(target, '/data/log', 'precious');
    write(disk, '/data/log', 'new');
    await time.advance(100);
    expect({ stored: treeOf(target), events }).toEqual({ stored: { log: 'precious' }, events: ['failed with EEXIST'] });
  });

  it('closes on a full disk', async () => {
    const { time, target, disk, queue } = setUp();
    target.setCapacity(0);
    write(disk, '/data/log', 'one').close();
    await time.resolve(queue.close(), 1000);
    expect(await time.runUntil(() => false, 1000)).toBe(false);
    expect(time.pending()).toBe(0);
  });

  it('counts queued writes against the free space', async () => {
    const { time, target, disk } = setUp();
    target.setCapacity(100);
    disk.space(ROOT);
    await time.advance(10);
    target.stall();
    write(disk, '/data/log', 'x'.repeat(30));
    expect(disk.space(ROOT).freeBytes).toBe(70);
  });

  describe('with bytes that have left the write buffer', () => {
    const TEXT = 'abcdefghij'.repeat(100);
    async function evicted() {
      const subject = setUp({ bufferBytes: 64 });
      const file = subject.disk.open('/data/log', { create: true });
      for (let at = 0; at < TEXT.length; at += 10) {
        file.pwrite(Buffer.from(TEXT.slice(at, at + 10)), at);
        await subject.time.advance(10);
      }
      const read = (position: number): string => {
        const bytes = Buffer.alloc(3);
        return bytes.toString('latin1', 0, file.pread(bytes, position));
      };
      return { ...subject, file, read };
    }

    it('reads them on the event loop only if the caller has no alternative, and counts that', async () => {
      const { time, queue, file, read } = await evicted();
      expect(file.cachedFrom()).toBeGreaterThanOrEqual(TEXT.length - 64);
      const bytes = Buffer.alloc(3);
      expect({ count: file.peek(bytes, 997), text: bytes.toString() }).toEqual({ count: 3, text: 'hij' });
      expect(file.peek(bytes, 1)).toBeUndefined();
      expect({ count: await time.resolve(file.read(bytes, 1)), text: bytes.toString() }).toEqual({
        count: 3,
        text: 'bcd',
      });
      expect(queue.blockingReads).toBe(0);
      expect({ text: read(1), blockingReads: queue.blockingReads }).toEqual({ text: 'bcd', blockingReads: 1 });
    });
  });

  it.each(EXECUTORS)('always shows what a plain disk would, and stores the same in the end: %s', async (executor) => {
    const dir = fc.constantFrom('/data/a', '/data/b');
    const path = fc.tuple(fc.oneof(dir, fc.constant(ROOT)), fc.constantFrom('x', 'y')).map((parts) => parts.join('/'));
    const step = fc.oneof(
      { weight: 5, arbitrary: fc.tuple(fc.constant('append'), path, fc.string({ maxLength: 90 })) },
      fc.tuple(fc.constant('overwrite'), path, fc.string({ maxLength: 30 }), fc.nat(120)),
      fc.tuple(fc.constant('truncate'), path, fc.nat(120)),
      { weight: 3, arbitrary: fc.tuple(fc.constant('read'), path, fc.nat(100)) },
      fc.tuple(fc.constant('rename'), path, path),
      fc.tuple(fc.constant('rename'), dir, dir),
      fc.tuple(fc.constant('removeFile'), path),
      fc.tuple(fc.constantFrom('makeDirectory', 'makeDirectory', 'removeDirectory'), dir),
      fc.tuple(fc.constant('fail'), fc.constantFrom('pwrite', 'open', 'rename', 'makeDirectory'), fc.nat(3)),
      { weight: 3, arbitrary: fc.tuple(fc.constant('wait'), fc.constantFrom(0, 1, 2, 120)) },
    );
    type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

    function apply(disk: Disk, each: Step): unknown {
      const withFile = <T>(at: string, create: boolean, use: (file: DiskFile) => T): T => {
        const file = disk.open(at, { create, onDemand: true });
        const result = use(file);
        file.close();
        return result;
      };
      const readAll = async (file: DiskFile, position: number): Promise<string> => {
        const bytes = Buffer.alloc(60);
        return bytes.toString('latin1', 0, await file.read(bytes, position));
      };
      if (each[0] === 'append')
        return withFile(each[1], true, (file) => file.pwrite(Buffer.from(each[2]), file.size()));
      if (each[0] === 'overwrite') return withFile(each[1], true, (file) => file.pwrite(Buffer.from(each[2]), each[3]));
      if (each[0] === 'truncate') return withFile(each[1], false, (file) => file.truncate(each[2]));
      if (each[0] === 'read') return withFile(each[1], false, (file) => readAll(file, each[2]));
      if (each[0] === 'rename') return disk.rename(each[1], each[2]);
      return each[0] === 'wait' || each[0] === 'fail' ? undefined : disk[each[0]](each[1]);
    }

    const outcomeOf = async (run: () => unknown): Promise<unknown> => {
      try {
        return await run();
      } catch (error) {
        return (error as DiskError).code;
      }
    };

    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 20, maxLength: 60 }), fc.nat(), async (steps, seed) => {
        const { time, target, disk, queue } = setUp({ bufferBytes: 128, seed, executor });
        const plain = createMemoryDisk();
        plain.makeDirectory(ROOT);
        let mayBeFull = false;
        for (const each of steps) {
          if (each[0] === 'wait') await time.advance(each[1]);
          if (each[0] === 'fail') target.fail({ operation: each[1], code: 'ENOSPC', times: each[2] });
          mayBeFull ||= each[0] === 'fail';
          const seen = await time.resolve(outcomeOf(() => apply(disk, each)));
          const expected = await outcomeOf(() => apply(plain, each));
          if (seen !== 'ENOSPC') expect(seen).toEqual(expected);
          // An injected fault would also hit the blocking reads of this comparison.
          if (!mayBeFull) expect(treeOf(disk)).toEqual(treeOf(plain));
        }
        target.clearFaults();
        await time.advance(1000);
        expect(queue).toMatchObject({ failure: undefined, written: queue.queued, queuedBytes: 0 });
        expect(treeOf(target)).toEqual(treeOf(plain));
      }),
      { numRuns: 100, seed: 1 },
    );
  });
});
