import { DiskError } from '@milena/platform';
import { createMemoryDisk, createRecordingLogger, createVirtualTime } from '@milena/platform/testing';
import { DiskSpaceMonitor } from './disk-space-monitor';

const LOOK_MS = 1_000;

function setUp({ usedBytes = 0, reserveBytes = 100 } = {}) {
  const time = createVirtualTime();
  const disk = createMemoryDisk();
  const logger = createRecordingLogger();
  disk.setCapacity(1_000);
  const file = disk.open('/others', { create: true });
  const use = (bytes: number): void => file.truncate(bytes);
  use(usedBytes);
  const looks: number[] = [];
  const room = new DiskSpaceMonitor({
    disk,
    path: '/',
    reserveBytes,
    timers: time.timers,
    logger,
    onFull: () => looks.push(time.clock.monotonicMs()),
  });
  room.start();
  return { time, disk, logger, room, use, looks };
}

const messages = ({ logger }: ReturnType<typeof setUp>) => logger.lines.map(({ message }) => message);
const STOPPED = 'disk is full, rejecting produce requests until space is freed';
const SERVED = 'disk has free space again, accepting produce requests';

describe('disk space monitor', () => {
  it('admits produced records down to the reserve, however fast they are written between two checks', () => {
    const { room, use } = setUp();
    let written = 0;
    while (room.admitProduced(10)) use((written += 10));
    expect(written).toBe(910);
    expect(room.isFull).toBe(true);
  });

  it('admits replicated records down to half of the reserve', () => {
    const { room } = setUp({ usedBytes: 905 });
    expect([room.admitProduced(1), room.admitReplicated(45), room.admitReplicated(1)]).toEqual([false, true, false]);
  });

  it('logs a full disk once, and recovers when 125% of the reserve is free', async () => {
    const scened = setUp();
    const { room, time, use, looks } = scened;
    use(901);
    await time.advance(3 * LOOK_MS);
    use(880);
    await time.advance(LOOK_MS);
    expect([room.isFull, messages(scened)]).toEqual([true, [STOPPED]]);
    expect(looks).toHaveLength(4);
    use(875);
    await time.advance(LOOK_MS);
    expect([room.isFull, room.admitProduced(1), messages(scened)]).toEqual([false, true, [STOPPED, SERVED]]);
  });

  it('reserves a tenth of a small disk by default', () => {
    expect(setUp({ reserveBytes: -1 }).room.reserveBytes).toBe(100);
  });

  it('treats the disk as full until the next check after a write ran out of space, whatever the disk reports', async () => {
    const { room, time } = setUp();
    let isTried = false;
    room.markFull(new DiskError('EDQUOT', '/others', 'pwrite'));
    void room.afterNextCheck().then(() => (isTried = true));
    expect([room.admitProduced(1), room.admitReplicated(1), isTried]).toEqual([false, false, false]);
    await time.advance(LOOK_MS);
    expect([room.admitProduced(1), isTried]).toEqual([true, true]);
  });

  it('rejects nothing while the disk does not report its free space', async () => {
    const { room, time, disk } = setUp({ usedBytes: 990 });
    expect(room.isFull).toBe(true);
    disk.wipe();
    disk.setCapacity(Infinity);
    await time.advance(LOOK_MS);
    expect(room.admitProduced(1)).toBe(true);
  });
});
