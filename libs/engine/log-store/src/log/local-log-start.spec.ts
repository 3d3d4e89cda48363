import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { LEADER_EPOCH_FILE } from '../state/log-flusher';
import { at, DIR, fill, idempotent, open, valueOf, queueFailureOf } from '../testing/log-fixture';
import { producerId } from '@milena/model';

/** Writes offsets 0..59 in the leader epochs 0 to 2, and removes the segments before the last as if they were tiered. */
async function withoutClosedSegments({ isTiered }: { readonly isTiered: boolean }) {
  const disk = createMemoryDisk();
  const log = open(disk);
  valueOf(log.appendAsLeader(idempotent(2, 0), 0));
  for (const epoch of [0, 1, 2]) fill(log, epoch === 0 ? 9 : 10, { epoch });
  const localStart = log.integrity.segmentOffsets().at(-1) ?? at(0);
  await log.flush();
  await log.abandon();
  if (isTiered) disk.open(`${DIR}/tiered-4`, { create: true }).close();
  for (const name of disk.list(DIR)) if (parseInt(name, 10) < localStart) disk.removeFile(`${DIR}/${name}`);
  return { disk, localStart };
}

const markers = (disk: MemoryDisk): string[] => disk.list(DIR).filter((name) => name.startsWith('tiered-'));

describe('the local log start offset', () => {
  it('is the log start offset of a log that is not tiered', async () => {
    const { disk, localStart } = await withoutClosedSegments({ isTiered: false });
    const log = open(disk, { logStartOffset: at(4) });
    expect([log.logStartOffset, log.localLogStartOffset]).toEqual([localStart, localStart]);
    expect(log.epochAt(at(4))).toBe(-1);
  });

  it.each([0, 4, 50])(
    'KAFKA-16146: leaves a tiered log its start, epochs and producers after a crash, with %d in the checkpoint',
    async (checkpointed) => {
      const { disk, localStart } = await withoutClosedSegments({ isTiered: true });
      const log = open(disk, { logStartOffset: at(checkpointed) });
      expect([log.logStartOffset, log.localLogStartOffset, log.logEndOffset]).toEqual([4, localStart, 60]);
      expect([4, 20, 59].map((each) => log.epochAt(at(each)))).toEqual([0, 1, 2]);
      expect(log.producer(producerId(1))?.batches).toHaveLength(1);
    },
  );

  it('does not raise the start of a tiered log that has lost its leader epoch checkpoint', async () => {
    const { disk } = await withoutClosedSegments({ isTiered: true });
    disk.removeFile(`${DIR}/${LEADER_EPOCH_FILE}`);
    expect(open(disk).logStartOffset).toBe(4);
  });

  it('stores the start of a tiered log as soon as records are deleted', async () => {
    const { disk, localStart } = await withoutClosedSegments({ isTiered: true });
    const log = open(disk);
    valueOf(log.deleteRecordsBefore(at(30)));
    expect([log.logStartOffset, log.localLogStartOffset]).toEqual([30, localStart]);
    expect(markers(disk)).toEqual(['tiered-30']);
  });

  it('does not become the log start offset when a tiered log is truncated below it', async () => {
    const { disk } = await withoutClosedSegments({ isTiered: true });
    const log = open(disk);
    log.truncateTo(at(30));
    expect([log.logStartOffset, log.localLogStartOffset, log.logEndOffset]).toEqual([4, 4, 4]);
  });

  it('does not make the offsets that a full truncation skips look remote, even if it is interrupted', async () => {
    const { disk } = await withoutClosedSegments({ isTiered: true });
    const log = open(disk);
    disk.fail({ operation: 'removeFile', code: 'EIO', pathIncludes: '.snapshot', times: 1 });
    log.truncateFullyAndStartAt(at(100));
    expect(await queueFailureOf(log)).toBe('EIO');
    disk.crash('keep');
    expect(open(disk)).toMatchObject({ logStartOffset: 100, localLogStartOffset: 100 });
  });

  it.each([
    [true, 90],
    [false, 100],
  ])('is above the log start offset after a full truncation only in a tiered log: %s', async (isTiered, start) => {
    const log = open((await withoutClosedSegments({ isTiered })).disk);
    log.truncateFullyAndStartAt(at(100), at(90));
    expect([log.logStartOffset, log.localLogStartOffset]).toEqual([start, 100]);
  });
});
