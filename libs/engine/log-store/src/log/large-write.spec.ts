import { allocateHoldable, freeBuffer, LARGE_BYTES } from '@milena/bytes';
import { openDiskQueue } from '@milena/disk-queue';
import { FilePool, silentLogger } from '@milena/platform';
import { createMemoryDisk, createMemoryDiskWriter, createVirtualTime } from '@milena/platform/testing';

const SIZE = LARGE_BYTES + 1000;
const PATH = '/data/log';

describe('a large write', () => {
  it('is queued without a copy, is read from memory while the disk stalls, and is freed once it is written', async () => {
    const time = createVirtualTime();
    const { clock, timers } = time;
    const target = createMemoryDisk({ clock });
    target.makeDirectory('/data');
    const writer = createMemoryDiskWriter({ disk: target, pool: new FilePool(2), timers });
    const allocate = jest.fn((bytes: number) => Buffer.alloc(bytes));
    writer.allocate = allocate;
    const ports = { disk: target, diskWriter: () => writer, clock, timers, logger: silentLogger };
    const { disk, queue } = openDiskQueue(ports, { root: '/data', pageCache: undefined, bufferBytes: 1024 });
    queue.start();
    const file = disk.open(PATH, { create: true });
    file.pwrite(Buffer.from('overwritten'), 0);
    const expected = Buffer.alloc(SIZE, 'a large write');
    const source = allocateHoldable(SIZE).fill(expected);
    target.stall();
    file.pwrite(source, 4);
    freeBuffer(source);

    const read = Buffer.alloc(SIZE);
    await time.resolve(file.read(read, 4));
    expect({ isRead: read.equals(expected), peeked: file.peek(Buffer.alloc(1), 4) }).toEqual({
      isRead: true,
      peeked: undefined,
    });
    target.unstall();
    await time.resolve(Promise.resolve(queue.drained()));
    target.open(PATH).pread(read.fill(0), 4);
    expect({
      isWritten: read.equals(expected),
      chunks: allocate.mock.calls.length,
      sourceBytes: source.length,
    }).toEqual({
      isWritten: true,
      chunks: 1,
      sourceBytes: 0,
    });
  });
});
