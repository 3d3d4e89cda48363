import { allocateHoldable, freeBuffer, LARGE_BYTES } from '@milena/bytes';
import { FilePool, HELD_WRITE_BYTES_MAX, silentLogger } from '@milena/platform';
import { createMemoryDisk, createMemoryDiskWriter, createVirtualTime } from '@milena/platform/testing';
import { openDiskQueue } from './write-behind-disk';
import { holdForWriting } from './write-buffer';

const SIZE = LARGE_BYTES + 1000;
const PATH = '/data/log';

describe('a large write', () => {
  it('is held in pieces that a thread can take, if its memory is holdable', () => {
    const piecesOf = (source: Buffer) => holdForWriting(source)?.map(({ bytes }) => bytes.length);
    const count = LARGE_BYTES / HELD_WRITE_BYTES_MAX + 1;
    expect({
      large: piecesOf(allocateHoldable(count * HELD_WRITE_BYTES_MAX)),
      atTheLimit: piecesOf(allocateHoldable(LARGE_BYTES)),
      notHoldable: piecesOf(Buffer.alloc(SIZE)),
    }).toEqual({ large: Array(count).fill(HELD_WRITE_BYTES_MAX), atTheLimit: undefined, notHoldable: undefined });
  });

  it('is queued without a copy, is read from memory while the disk stalls, and is freed once it is written', async () => {
    const time = createVirtualTime();
    const { clock, timers } = time;
    const target = createMemoryDisk({ clock });
    target.makeDirectory('/data');
    const writer = createMemoryDiskWriter({ disk: target, pool: new FilePool(2), timers });
    let chunks = 0;
    writer.allocate = (bytes) => ((chunks += 1), Buffer.alloc(bytes));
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
      chunks,
      sourceBytes: source.length,
    }).toEqual({
      isWritten: true,
      chunks: 1,
      sourceBytes: 0,
    });
  });
});
