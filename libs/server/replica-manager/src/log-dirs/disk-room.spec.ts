import { DiskError } from '@milena/platform';
import { createMemoryDisk, createRecordingLogger, createVirtualTime } from '@milena/platform/testing';
import { DiskRoom } from './disk-room';

const LOOK_MS = 1_000;

function scene({ usedBytes = 0, reserveBytes = 100 } = {}) {
  const time = createVirtualTime();
  const disk = createMemoryDisk();
  const logger = createRecordingLogger();
  disk.setCapacity(1_000);
  const file = disk.open('/others', { create: true });
  const use = (bytes: number): void => file.truncate(bytes);
  use(usedBytes);
  const looks: number[] = [];
  const room = new DiskRoom({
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

const messages = ({ logger }: ReturnType<typeof scene>) => logger.lines.map(({ message }) => message);
const STOPPED = 'the disk is full: producers are refused until there is room, all else goes on';
const SERVED = 'the disk has room again: producers are served';

describe('the room on a disk', () => {
  it('is left to producers down to the reserve, however fast they write between two looks', () => {
    const { room, use } = scene();
    let written = 0;
    while (room.takesProduced(10)) use((written += 10));
    expect(written).toBe(910);
    expect(room.isFull).toBe(true);
  });

  it('takes what leaders have taken in down to half of the reserve', () => {
    const { room } = scene({ usedBytes: 905 });
    expect([room.takesProduced(1), room.takesReplicated(45), room.takesReplicated(1)]).toEqual([false, true, false]);
  });

  it('is said to be gone once, and to be there again once a quarter more than the reserve is free', async () => {
    const scened = scene();
    const { room, time, use, looks } = scened;
    use(901);
    await time.advance(3 * LOOK_MS);
    use(880);
    await time.advance(LOOK_MS);
    expect([room.isFull, messages(scened)]).toEqual([true, [STOPPED]]);
    expect(looks).toHaveLength(4);
    use(875);
    await time.advance(LOOK_MS);
    expect([room.isFull, room.takesProduced(1), messages(scened)]).toEqual([false, true, [STOPPED, SERVED]]);
  });

  it('is a tenth of a small disk by default', () => {
    expect(scene({ reserveBytes: -1 }).room.reserveBytes).toBe(100);
  });

  it('counts as gone until the next look when a write found none, whatever the disk says', async () => {
    const { room, time } = scene();
    let isTried = false;
    room.ranOut(new DiskError('EDQUOT', '/others', 'pwrite'));
    void room.afterNextLook().then(() => (isTried = true));
    expect([room.takesProduced(1), room.takesReplicated(1), isTried]).toEqual([false, false, false]);
    await time.advance(LOOK_MS);
    expect([room.takesProduced(1), isTried]).toEqual([true, true]);
  });

  it('stops nobody while the disk does not say', async () => {
    const { room, time, disk } = scene({ usedBytes: 990 });
    expect(room.isFull).toBe(true);
    disk.wipe();
    disk.setCapacity(Infinity);
    await time.advance(LOOK_MS);
    expect(room.takesProduced(1)).toBe(true);
  });
});
