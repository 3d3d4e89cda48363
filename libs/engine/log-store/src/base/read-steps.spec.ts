import { DiskError, type DiskFile } from '@milena/platform';
import { createMemoryDisk } from '@milena/platform/testing';
import { peekSteps, readBytes, runSteps, unlessStale, type ReadSteps } from './read-steps';

/** A file of which only the bytes from position 3 on are in memory, and steps that read it in two parts. */
function setUp() {
  const disk = createMemoryDisk();
  const plain = disk.open('/file', { create: true });
  plain.pwrite(Buffer.from('oldnew'), 0);
  const file: DiskFile = { ...plain, peek: (target, at) => (at < 3 ? undefined : plain.peek(target, at)) };
  const events: string[] = [];
  function* steps(...positions: number[]): ReadSteps<string> {
    try {
      for (const position of positions) events.push((yield* readBytes(file, position, 3)).toString());
      return events.join();
    } catch (error) {
      return error instanceof DiskError ? error.code : 'other';
    } finally {
      events.push('closed');
    }
  }
  return { disk, events, steps };
}

describe('read steps', () => {
  it('end at once if their bytes are in memory', () => {
    expect(runSteps(setUp().steps(3, 4))).toBe('new,ew');
  });

  it('continue after a miss, and repeat nothing', async () => {
    const { events, steps } = setUp();
    const result = runSteps(steps(3, 0, 3, 0));
    expect(events).toEqual(['new']);
    expect(await result).toBe('new,old,new,old');
  });

  it.each([0, 3])('get the error of a read at position %i', async (position) => {
    const { disk, steps } = setUp();
    disk.fail({ operation: 'pread', code: 'EIO' });
    expect(await runSteps(steps(position))).toBe('EIO');
  });

  it('are abandoned by a peek at their first miss', () => {
    const { events, steps } = setUp();
    expect({ result: peekSteps(steps(3, 0, 3)), events }).toEqual({ result: undefined, events: ['new', 'closed'] });
  });

  it.each([false, true])('see nothing of a read that has become stale (it fails: %s)', async (fails) => {
    const { disk, events, steps } = setUp();
    if (fails) disk.fail({ operation: 'pread', code: 'EIO' });
    let isStale = false;
    const result = runSteps(unlessStale(() => isStale, steps(0)));
    isStale = true;
    expect({ result: await result, events }).toEqual({ result: undefined, events: ['closed'] });
  });
});
