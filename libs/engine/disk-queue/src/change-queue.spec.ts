import { InvariantViolation } from '@milena/model';
import { DiskError, type BatchOutcome, type Disk, type DiskWriter } from '@milena/platform';
import type { ChangeQueue } from './change-queue';
import type { QueuedFile } from './queued-file';
import { EXECUTORS, ROOT, setUp, textOf, treeOf, write } from './testing/queue-fixture';

/** Creates the directories `a` and `b`, each with the files `log` and `old`. */
function prepare(disk: Disk): void {
  for (const dir of ['/data/a', '/data/b']) {
    disk.makeDirectory(dir);
    for (const name of ['log', 'old']) write(disk, `${dir}/${name}`, 'x').close();
  }
}

const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    (error: DiskError) => error.code,
  );

describe('a long queue', () => {
  const COUNT = 2000;

  /** Queues `COUNT` writes that cannot be merged. `work.looks` counts how often the queue looks at one of them. */
  async function withBacklog(stop: 'stall' | 'fill') {
    const work = { looks: 0 };
    const wrap = (writer: DiskWriter): Partial<DiskWriter> => ({
      execute(take, done) {
        const watch = <T extends { readonly kind: string }>(change: T): T => {
          const { kind } = change;
          return Object.defineProperty(change, 'kind', { configurable: true, get: () => ((work.looks += 1), kind) });
        };
        writer.execute(() => take().map(watch), done);
      },
    });
    const subject = setUp({ prepare, wrap });
    const { time, target, disk } = subject;
    const files = ['a', 'b'].map((dir) => disk.open(`/data/${dir}/log`));
    disk.removeFile('/data/b/old');
    await time.advance(10);
    if (stop === 'stall') target.stall();
    else target.setCapacity(0);
    for (let at = 1; at <= COUNT / 2; at += 1) for (const file of files) file.pwrite(Buffer.of(at % 256), at);
    await time.advance(150);
    work.looks = 0;
    return { ...subject, work, file: files[0]! };
  }

  it('costs a read only the writes that overlap it', async () => {
    const { file, work } = await withBacklog('stall');
    const bytes = Buffer.alloc(3);
    await file.read(bytes, 500);
    expect([...bytes]).toEqual([244, 245, 246]);
    file.pread(bytes, 0);
    expect([...bytes]).toEqual([0x78, 1, 2]);
    expect(work.looks).toBeLessThan(10);
  });

  it('costs the retries and syncs on a full disk only its first change', async () => {
    const { time, disk, file, work } = await withBacklog('fill');
    await time.advance(1000);
    expect(await time.resolve(codeOf(file.fdatasync()))).toBe('ENOSPC');
    expect(await time.resolve(codeOf(disk.open('/data/a/old').fdatasync()))).toBe('ok');
    expect(work.looks).toBeLessThan(COUNT / 4);
  });

  it('costs a batch only the waiters that it releases', async () => {
    const { time, queue, work } = await withBacklog('fill');
    for (let count = 0; count < COUNT; count += 1) {
      const sequence = { valueOf: () => ((work.looks += 1), queue.queued) };
      queue.afterWritten(sequence as number, () => undefined);
    }
    work.looks = 0;
    await time.advance(1000);
    expect(work.looks).toBeLessThan(COUNT / 2);
  });
});

describe('a queue', () => {
  it('merges only the writes that continue each other in one file and one chunk', () => {
    const { disk, queue } = setUp({ prepare, bufferBytes: 32 * 8 });
    const a = disk.open('/data/a/log');
    const b = disk.open('/data/b/log');
    const added = (change: () => void): number => {
      const before = queue.queued;
      change();
      return queue.queued - before;
    };
    const byte = Buffer.from('y');
    expect({
      first: added(() => a.pwrite(byte, 1)),
      continued: added(() => a.pwrite(byte, 2)),
      elsewhere: added(() => a.pwrite(byte, 9)),
      otherFile: added(() => b.pwrite(byte, 10)),
      afterOtherChange: added(() => (a.truncate(0), b.pwrite(byte, 11))),
      intoNextChunk: added(() => b.pwrite(Buffer.alloc(4), 12)),
    }).toEqual({ first: 1, continued: 0, elsewhere: 1, otherFile: 1, afterOtherChange: 2, intoNextChunk: 1 });
  });

  it('runs each waiter when its change is written, and no earlier', async () => {
    const { time, target, disk, queue } = setUp({ prepare });
    const file = disk.open('/data/a/log');
    target.setCapacity(0);
    file.pwrite(Buffer.from('y'), 1);
    const ran: string[] = [];
    for (const [name, sequence] of Object.entries({ write: 2, open: 1, again: 1, none: 0 }))
      queue.afterWritten(sequence, () => ran.push(name));
    expect(ran).toEqual([]);
    await time.advance(0);
    expect(ran).toEqual(['none']);
    await time.advance(500);
    expect(ran).toEqual(['none', 'open', 'again']);
    target.setCapacity(Infinity);
    await time.advance(200);
    expect(ran).toEqual(['none', 'open', 'again', 'write']);
    expect(() => queue.afterWritten(3, () => undefined)).toThrow(InvariantViolation);
  });

  it.each(EXECUTORS)('releases its waiters when it fails, never inside a call of the disk: %s', async (executor) => {
    const { time, target, disk, queue, events } = setUp({ prepare, executor });
    target.fail({ operation: 'rename', code: 'EIO' });
    disk.rename('/data/a/log', '/data/a/new');
    queue.afterWritten(1, () => events.push('before'));
    expect(events).toEqual([]);
    await time.advance(10);
    queue.afterWritten(1, () => events.push('after'));
    await time.advance(10);
    expect(events).toEqual(['failed with EIO', 'before', 'after']);
    expect(queue).toMatchObject({ written: 0, waitedMs: 0 });
  });

  it('closes its files after it has failed, also those that were set aside, and reports only the first error', async () => {
    const closed: string[] = [];
    const wrap = (writer: DiskWriter): Partial<DiskWriter> => ({
      execute: (take, done) =>
        writer.execute(() => {
          const changes = take();
          if (subject.queue.failure !== undefined) closed.push(...changes.map(({ kind }) => kind));
          return changes;
        }, done),
    });
    const subject = setUp({ prepare, wrap });
    const { time, target, disk, events } = subject;
    target.setCapacity(0);
    write(disk, '/data/a/log', 'y').close();
    await time.advance(50);
    target.fail({ operation: 'makeDirectory', code: 'EIO' });
    disk.makeDirectory('/data/c');
    await time.advance(20);
    expect({ closed, events }).toEqual({
      closed: ['close'],
      events: ['ENOSPC', 'failed with EIO'],
    });
  });

  it.each<[string, (count: number) => BatchOutcome]>([
    ['too few changes', (count) => ({ count: count - 1, error: undefined })],
    ['too many changes', (count) => ({ count: count + 1, error: undefined })],
    ['an error of no change', (count) => ({ count, error: new DiskError('EIO', ROOT, 'open') })],
  ])('stops the process if its writer reports %s', (_, outcome) => {
    const { disk } = setUp({ wrap: () => ({ execute: (take, done) => done(outcome(take().length)) }) });
    expect(() => disk.makeDirectory('/data/a')).toThrow(InvariantViolation);
  });

  it.each([
    ['a file that may be gone', 'ENOENT', true, undefined],
    ['a file that must exist', 'ENOENT', false, 'ENOENT'],
    ['a file that may be gone, on a broken disk', 'EIO', true, 'EIO'],
  ])('decides on a failed rename of %s', async (_, code, mayBeGone, failure) => {
    const { time, target, disk, queue } = setUp({ prepare });
    target.fail({ operation: 'rename', code });
    disk.rename('/data/a/log', '/data/a/new', { mayBeGone });
    await time.advance(10);
    expect(queue.failure?.code).toBe(failure);
  });

  it('only logs that it cannot remove a directory or close a file', async () => {
    const { time, target, disk, queue, warnings } = setUp({ prepare });
    const open = target.open.bind(target);
    target.open = (path) => ({
      ...open(path),
      close() {
        throw new DiskError('EIO', path, 'close');
      },
    });
    target.fail({ operation: 'removeDirectory', code: 'EIO' });
    disk.removeDirectory('/data/a');
    disk.open('/data/b/log').close();
    await time.advance(50);
    expect(queue).toMatchObject({ failure: undefined, written: 3 });
    expect(warnings).toMatchObject([{ call: 'removeDirectory' }, { call: 'close' }]);
  });

  it('fails with the error of the opening when a file that could not be opened is written', async () => {
    const { time, target, disk, queue } = setUp({ prepare });
    target.fail({ operation: 'open', code: 'EACCES' });
    write(disk, '/data/a/log', 'y');
    await time.advance(50);
    expect(queue.failure).toMatchObject({ code: 'EACCES', operation: 'open' });
  });

  it('fails if it cannot create a file, and closes when it is idle', async () => {
    const { time, target, disk, queue } = setUp();
    target.fail({ operation: 'open', code: 'EACCES' });
    disk.open('/data/marker', { create: true });
    await time.advance(50);
    expect(queue.failure?.code).toBe('EACCES');
    await time.resolve(queue.close(), 10);
  });

  it('needs no listener', async () => {
    const { time, disk, queue } = setUp();
    queue.listen(undefined as never);
    disk.makeDirectory('/data/a');
    await time.resolve(new Promise<void>((run) => queue.afterWritten(1, run)), 10);
    expect(queue.written).toBe(1);
  });

  it('executes what is in flight before it closes', async () => {
    const { time, target, disk, queue } = setUp({ prepare });
    const file = write(disk, '/data/a/log', 'y');
    const closing = queue.close();
    await time.runUntil(() => queue.written === 2, 100);
    file.close();
    await time.resolve(closing);
    expect({ text: textOf(target, '/data/a/log'), timers: time.pending() }).toEqual({ text: 'xy', timers: 0 });
  });
});

describe('a queue whose writer is slow to report', () => {
  /** `take` begins the next batch, and `report` ends it after `count` changes. Nothing reaches the disk. */
  function scripted() {
    const calls: Parameters<DiskWriter['execute']>[] = [];
    const writer = { isClosed: false };
    const subject = setUp({
      prepare,
      wrap: () => ({
        execute: (...call) => void calls.push(call),
        close: () => Promise.resolve(void (writer.isClosed = true)),
      }),
    });
    const take = () => calls[0]![0]().map((change) => ('path' in change ? change.path : change.kind));
    const report = (count: number, code?: string): void =>
      calls.shift()![1]({ count, error: code === undefined ? undefined : new DiskError(code, ROOT, 'open') });
    const file = subject.disk.open('/data/a/log');
    report(take().length);
    file.pwrite(Buffer.from('y'), 1);
    return { ...subject, file, writer, take, report };
  }

  it('retries in the order of the queue, although later changes were set aside first', async () => {
    const { time, disk, file, take, report } = scripted();
    take();
    report(0, 'ENOSPC');
    for (const dir of ['/data/c', '/data/d']) disk.makeDirectory(dir);
    file.truncate(0);
    disk.removeFile('/data/b/old');
    expect(take()).toEqual(['/data/c', '/data/d', '/data/b/old']);
    await time.advance(100);
    report(0, 'ENOSPC');
    expect(take()).toEqual(['pwrite', '/data/c', '/data/d', 'truncate', '/data/b/old']);
  });

  it('counts the wait of the change that it retries, and stays full when another lacks a descriptor', async () => {
    const { time, disk, queue, file, take, report } = scripted();
    take();
    report(0, 'ENOSPC');
    await time.advance(50);
    file.truncate(0);
    disk.makeDirectory('/data/c');
    take();
    report(0, 'EMFILE');
    expect(await time.resolve(codeOf(file.fdatasync()), 10)).toBe('ENOSPC');
    await time.advance(50);
    expect({ batch: take(), waitedMs: queue.waitedMs }).toEqual({ batch: ['pwrite'], waitedMs: 100 });
    const { changes } = queue as unknown as { changes: ChangeQueue };
    expect(changes.unfinished().map(({ sequence }) => sequence)).toEqual([2, 3, 4]);
  });

  it('knows which files the writer is changing', () => {
    const { disk, queue, file, take, report } = scripted();
    const { changes } = queue as unknown as { changes: ChangeQueue };
    const { node } = file as unknown as QueuedFile;
    const seen = [changes.isExecuting(node)];
    take();
    seen.push(changes.isExecuting(node));
    disk.makeDirectory('/data/c');
    report(1);
    take();
    expect([...seen, changes.isExecuting(node)]).toEqual([false, true, false]);
  });

  it('ends its writer only when that has closed all files, and reports nothing after its failure', async () => {
    const { time, disk, queue, file, writer, events, warnings, take, report } = scripted();
    take();
    const other = disk.open('/data/b/log');
    file.close();
    report(0, 'EIO');
    expect(take()).toEqual(['close']);
    other.close();
    const closing = queue.close();
    await time.advance(10);
    report(0, 'EBADF');
    await time.advance(10);
    expect({ ...writer, waitedMs: queue.waitedMs }).toEqual({ isClosed: false, waitedMs: 0 });
    report(take().length);
    await closing;
    expect({ ...writer, events, warnings }).toEqual({ isClosed: true, events: ['failed with EIO'], warnings: [] });
  });

  it('runs the waiters of a batch together, and only if there are any', () => {
    const { disk, queue, take, report } = scripted();
    const log: string[] = [];
    queue.listen({ onOutOfSpace() {}, onFailed() {}, together: (work) => (log.push('['), work(), log.push(']')) });
    report(take().length);
    disk.makeDirectory('/data/c');
    for (const name of ['a', 'b']) queue.afterWritten(queue.queued, () => log.push(name));
    report(take().length);
    expect(log.join('')).toBe('[ab]');
  });
});

describe.each(EXECUTORS)('a queue on a full disk: %s', (executor) => {
  /** Sets aside the creation of `a/new`, or a write to `a/log`. */
  async function waiting(operation: 'open' | 'pwrite') {
    const subject = setUp({ prepare, executor });
    await subject.time.advance(7);
    const path = operation === 'open' ? '/data/a/new' : '/data/a/log';
    subject.target.fail({ operation, code: 'ENOSPC', pathIncludes: path });
    const file = write(subject.disk, path, 'y');
    await subject.time.advance(20);
    return { ...subject, file };
  }

  const CHANGES: Record<string, (disk: Disk, dir: string) => void> = {
    write: (disk, dir) => void write(disk, `${dir}/old`, 'y'),
    truncate: (disk, dir) => disk.open(`${dir}/log`).truncate(0),
    touch: (disk, dir) => disk.setModifiedMs(`${dir}/log`, 7),
    create: (disk, dir) => void disk.open(`${dir}/other`, { create: true }),
    rename: (disk, dir) => disk.rename(`${dir}/old`, `${dir}/other`),
    remove: (disk, dir) => disk.removeFile(`${dir}/old`),
    removeDirectory: (disk, dir) => disk.removeDirectory(dir),
  };

  it.each([
    ['pwrite', '/data/a', ['create', 'rename', 'remove', 'removeDirectory']],
    ['pwrite', '/data/b', ['truncate', 'touch', 'create', 'rename', 'remove', 'removeDirectory']],
    ['open', '/data/a', ['remove']],
    ['open', '/data/b', ['truncate', 'touch', 'create', 'rename', 'remove', 'removeDirectory']],
  ] as const)('lets only these changes overtake a %s in /data/a: those in %s', async (operation, dir, expected) => {
    const overtaking: string[] = [];
    for (const [name, change] of Object.entries(CHANGES)) {
      const { time, target, disk } = await waiting(operation);
      const state = () => JSON.stringify([treeOf(target), target.exists(dir) && target.modifiedMs(`${dir}/log`) === 7]);
      const before = state();
      change(disk, dir);
      await time.advance(20);
      if (state() !== before) overtaking.push(name);
    }
    expect(overtaking).toEqual(expected);
  });

  it('removes no file before the waiting change of its name, or of its directory', async () => {
    const { time, target, disk } = await waiting('open');
    disk.rename('/data/a/old', '/data/a/renamed');
    disk.removeFile('/data/a/renamed');
    disk.rename('/data/a', '/data/c');
    disk.removeFile('/data/c/log');
    await time.advance(20);
    target.clearFaults();
    await time.advance(200);
    expect(treeOf(target, '/data/c')).toEqual({ new: 'y' });
  });

  it('rejects only the syncs that a waiting change concerns', async () => {
    const { time, disk, file } = await waiting('open');
    const sync = (call: Promise<void>) => time.resolve(codeOf(call));
    const other = disk.open('/data/b/log');
    const outcomes = {
      file: await sync(file.fdatasync()),
      directory: await sync(disk.fsyncDirectory('/data/a')),
      otherFile: await sync(other.fdatasync()),
      otherDirectory: await sync(disk.fsyncDirectory('/data/b')),
      root: await sync(disk.fsyncDirectory(ROOT)),
    };
    expect(outcomes).toEqual({
      file: 'ENOSPC',
      directory: 'ENOSPC',
      otherFile: 'ok',
      otherDirectory: 'ok',
      root: 'ok',
    });
    const [beforeWrite, beforeRename] = [other.fdatasync(), disk.fsyncDirectory(ROOT)].map(codeOf);
    other.pwrite(Buffer.from('y'), 1);
    disk.rename('/data/a', '/data/c');
    expect(await time.resolve(Promise.all([beforeWrite, beforeRename]))).toEqual(['ok', 'ok']);
    const between = codeOf(other.fdatasync());
    other.truncate(0);
    expect([await time.resolve(between), await sync(disk.fsyncDirectory(ROOT))]).toEqual(['ENOSPC', 'ENOSPC']);
  });

  it('rejects the sync of the root while a file in it cannot be created', async () => {
    const { time, target, disk } = setUp({ executor });
    target.fail({ operation: 'open', code: 'ENOSPC' });
    disk.open('/data/checkpoint', { create: true });
    expect(await time.resolve(codeOf(disk.fsyncDirectory(ROOT)))).toBe('ENOSPC');
  });

  it('shows the bytes of a file that does not exist yet, and for how long they have waited', async () => {
    const { time, disk, queue, file } = await waiting('open');
    disk.removeFile('/data/b/old');
    const bytes = Buffer.alloc(2);
    expect([file.peek(bytes, 0), await file.read(bytes.subarray(1), 0), bytes.toString()]).toEqual([1, 1, 'yy']);
    expect(queue.waitedMs).toBe(20);
    await time.advance(480);
    expect(queue).toMatchObject({ waitedMs: 500, written: 0 });
  });

  it.each(['before', 'after'])('drops a write to a file that was removed %s it was first retried', async (when) => {
    const { time, target, disk, queue } = setUp({ prepare, executor });
    const [kept, removed] = ['a', 'b'].map((dir) => disk.open(`/data/${dir}/log`));
    target.setCapacity(0);
    kept!.pwrite(Buffer.from('y'), 1);
    if (when === 'before') disk.removeFile(removed!.path);
    await time.advance(500);
    removed!.pwrite(Buffer.from('yy'), 1);
    if (when === 'after') disk.rename('/data/b/old', removed!.path);
    await time.advance(200);
    expect(queue.queuedBytes).toBe(1);
  });

  it('rejects a waiting sync once the lack of descriptors has become one of space', async () => {
    const { time, target, disk } = setUp({ executor });
    target.fail({ operation: 'open', code: 'EMFILE', times: 3 });
    target.fail({ operation: 'open', code: 'ENOSPC' });
    expect(await time.resolve(codeOf(write(disk, '/data/log', 'y').fdatasync()))).toBe('ENOSPC');
  });
});
