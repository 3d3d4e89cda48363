import { DiskError, noMeter } from '@milena/platform';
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
  const diskSpace = new DiskSpaceMonitor({
    disk,
    path: '/',
    reserveBytes,
    ...time,
    meter: noMeter,
    logger,
    onFull: () => looks.push(time.clock.monotonicMs()),
  });
  diskSpace.start();
  return { time, disk, logger, diskSpace, use, looks };
}

const messages = ({ logger }: ReturnType<typeof setUp>) => logger.lines.map(({ message }) => message);
const STOPPED = 'disk is full, rejecting produce requests until space is freed';
const SERVED = 'disk has free space again, accepting produce requests';

describe('disk space monitor', () => {
  it('admits produced records down to the reserve, however fast they are written between two checks', () => {
    const { diskSpace, use } = setUp();
    let written = 0;
    while (diskSpace.admitProduced(10)) use((written += 10));
    expect(written).toBe(910);
    expect(diskSpace.isFull).toBe(true);
  });

  it.each(['admitProduced', 'admitReplicated'] as const)(
    'leaves free space when 16 brokers share a disk: %s',
    (admit) => {
      const totalBytes = 2 ** 32;
      const reserveBytes = 2 ** 28;
      const batchBytes = 2 ** 20;
      let freeBytes = totalBytes;
      const disk = Object.assign(createMemoryDisk(), { space: () => ({ totalBytes, freeBytes }) });
      const options = { disk, path: '/', reserveBytes, logger: createRecordingLogger(), onFull() {} };
      let writing = Array.from(
        { length: 16 },
        () => new DiskSpaceMonitor({ ...options, ...createVirtualTime(), meter: noMeter }),
      );
      for (const monitor of writing) monitor.check();
      while (writing.length > 0)
        writing = writing.filter((monitor) => {
          const isAdmitted = monitor[admit](batchBytes);
          if (isAdmitted) freeBytes -= batchBytes;
          return isAdmitted;
        });
      expect(freeBytes).toBeGreaterThanOrEqual(reserveBytes / 4);
      expect(freeBytes).toBeLessThanOrEqual(reserveBytes);
    },
  );

  it('admits replicated records down to half of the reserve', () => {
    const { diskSpace } = setUp({ usedBytes: 905 });
    expect([diskSpace.admitProduced(1), diskSpace.admitReplicated(45), diskSpace.admitReplicated(1)]).toEqual([
      false,
      true,
      false,
    ]);
  });

  it('logs a full disk once, and recovers when 125% of the reserve is free', async () => {
    const fixture = setUp();
    const { diskSpace, time, use, looks } = fixture;
    use(901);
    await time.advance(3 * LOOK_MS);
    use(880);
    await time.advance(LOOK_MS);
    expect([diskSpace.isFull, messages(fixture)]).toEqual([true, [STOPPED]]);
    expect(looks).toHaveLength(4);
    use(875);
    await time.advance(LOOK_MS);
    expect([diskSpace.isFull, diskSpace.admitProduced(1), messages(fixture)]).toEqual([false, true, [STOPPED, SERVED]]);
  });

  it('reserves a tenth of a small disk by default', () => {
    expect(setUp({ reserveBytes: -1 }).diskSpace.reserveBytes).toBe(100);
  });

  it('treats the disk as full until the next check after a write ran out of space, whatever the disk reports', async () => {
    const { diskSpace, time } = setUp();
    let isTried = false;
    diskSpace.markFull(new DiskError('EDQUOT', '/others', 'pwrite'));
    void diskSpace.afterNextCheck().then(() => (isTried = true));
    expect([diskSpace.admitProduced(1), diskSpace.admitReplicated(1), isTried]).toEqual([false, false, false]);
    await time.advance(LOOK_MS);
    expect([diskSpace.admitProduced(1), isTried]).toEqual([true, true]);
  });

  it('rejects nothing while the disk does not report its free space', async () => {
    const { diskSpace, time, disk } = setUp({ usedBytes: 990 });
    expect(diskSpace.isFull).toBe(true);
    disk.wipe();
    disk.setCapacity(Infinity);
    await time.advance(LOOK_MS);
    expect(diskSpace.admitProduced(1)).toBe(true);
  });
});
