import { FilePool, type Disk } from '@milena/platform';
import { EXECUTORS, setUp, treeOf } from './testing/queue-fixture';

const CHANGES: [string, (disk: Disk) => void, object][] = [
  ['is renamed', (disk) => disk.rename('/data/p/a', '/data/p/b'), { p: { a: '', b: 'rec' } }],
  ['moves with its directory', (disk) => disk.rename('/data/p', '/data/q'), { p: { a: '' }, q: { a: 'rec' } }],
  ['is removed', (disk) => disk.removeFile('/data/p/a'), { p: { a: '' } }],
];

describe.each(EXECUTORS)('a file that the pool has evicted, with the %s executor', (executor) => {
  function withOneDescriptor() {
    const pool = new FilePool(1);
    const queued = setUp({ executor, prepare: (disk) => disk.makeDirectory('/data/p'), wrap: () => ({ pool }) });
    return { ...queued, create: (path: string) => queued.disk.open(path, { create: true, onDemand: true }) };
  }

  it.each(CHANGES)('is synced although it %s while the sync waits', async (_name, change) => {
    const { time, disk, create } = withOneDescriptor();
    const file = create('/data/p/a');
    file.pwrite(Buffer.from('records'), 0);
    create('/data/other');

    const synced = file.fdatasync();
    change(disk);
    await expect(time.resolve(synced)).resolves.toBeUndefined();
  });

  describe.each([{ isOpenQueued: false }, { isOpenQueued: true }])('on a full disk, %j', ({ isOpenQueued }) => {
    it.each(CHANGES)('keeps its changes away from the next file of its name if it %s', async (_name, change, tree) => {
      const { time, target, disk, queue, create } = withOneDescriptor();
      target.setCapacity(0);
      // Until the failure of this write is reported, the later changes stay in the queue.
      if (isOpenQueued) create('/data/first').pwrite(Buffer.from('first'), 0);
      const file = create('/data/p/a');
      file.pwrite(Buffer.from('records'), 0);
      file.truncate(3);
      file.close();
      create('/data/other');
      change(disk);
      disk.makeDirectory('/data/p');
      create('/data/p/a');
      await time.advance(1_000);

      target.setCapacity(Infinity);
      await time.advance(1_000);
      expect(queue.failure).toBeUndefined();
      expect(treeOf(target)).toMatchObject(tree);
    });
  });
});
