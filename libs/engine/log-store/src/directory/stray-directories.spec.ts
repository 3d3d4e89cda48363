import type { TopicPartition } from '@milena/model';
import { createMemoryDisk, createVirtualTime } from '@milena/platform/testing';
import { at, fill, openDirectory, TOPIC_ID, valueOf } from '../testing/log-fixture';

const OTHER_ID = 'EBESExQVFhcYGRobHB0eHw';
const ORDERS: TopicPartition = { topic: 'orders', partition: 0 };

/** A log directory with a stray `orders-0` whose log started at offset 25, and a live partition of the same name. */
async function withStray() {
  const disk = createMemoryDisk();
  const time = createVirtualTime();
  const directory = await openDirectory(disk, time);
  const old = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
  fill(old, 30);
  valueOf(old.deleteRecordsBefore(at(25)));
  const { sizeInBytes } = old;
  await directory.checkpoint();
  await directory.isolateStray(ORDERS);
  fill(valueOf(directory.getOrCreate(ORDERS, OTHER_ID)), 30);
  return { disk, time, directory, sizeInBytes, name: directory.strays()[0]!.name };
}

describe('stray directories', () => {
  it('are listed with their sizes, also after a restart', async () => {
    const { disk, time, directory, sizeInBytes } = await withStray();
    const strays = directory.strays();
    expect(strays).toHaveLength(1);
    expect(strays[0]?.sizeBytes).toBeGreaterThanOrEqual(sizeInBytes);
    await directory.close();
    expect((await openDirectory(disk, time)).strays()).toEqual(strays);
  });

  it('are no longer listed once an operator has removed them', async () => {
    const { disk, directory, name } = await withStray();
    disk.removeDirectory(`/data/${name}`);
    await directory.refreshStrays();
    expect(directory.strays()).toEqual([]);
  });

  it('are deleted without leaving their checkpoint entries to the live partition of the same name', async () => {
    const { disk, time, directory, name } = await withStray();
    valueOf(await directory.deleteStray(name));
    expect(disk.exists(`/data/${name}`)).toBe(false);
    disk.crash('keep');
    const reopened = await openDirectory(disk, time);
    expect(reopened.strays()).toEqual([]);
    expect(reopened.get(ORDERS)).toMatchObject({ logStartOffset: 0, logEndOffset: 60 });
  });

  it('are the only thing that deleteStray deletes', async () => {
    const { disk, directory, name } = await withStray();
    const lookalike = { topic: name, partition: 0 };
    fill(valueOf(directory.getOrCreate(lookalike, TOPIC_ID)), 1);
    await directory.checkpoint();
    const before = disk.list('/data');
    const tricks = ['', '.', '..', 'orders-0', `${name}-0`, `${name}/../orders-0`, `../data/${name}`, `/data/${name}`];
    for (const trick of tricks) {
      expect(await directory.deleteStray(trick)).toMatchObject({ error: { code: 'LOG_DIR_NOT_FOUND' } });
    }
    expect(disk.list('/data')).toEqual(before);
  });
});
