import { LARGE_BYTES, loadBytes, type LazyBytes } from '@milena/bytes';
import { createMemoryDisk } from '@milena/platform/testing';
import { readBatchHeader } from '@milena/record-batch';
import { awaitFetch } from './fetch-records';
import { at, batch, logName, open, SMALL, valueOf } from '../testing/log-fixture';

const MIB = 1024 * 1024;
const EPOCH = 3;
const EPOCH_POSITION = 12;
const large = batch(0, { records: [{ value: Buffer.alloc(LARGE_BYTES + 12_345, 'a large record') }] });

function setUp() {
  const disk = createMemoryDisk();
  const config = { ...SMALL, segmentBytes: 64 * MIB, segmentIndexBytes: MIB, tailMs: 0, trustedCacheMs: 0 };
  const log = open(disk, { config });
  const first = batch(1);
  for (const each of [first, large, batch(1)]) valueOf(log.appendAsLeader(each, EPOCH));
  const fetch = (from: number) =>
    awaitFetch(
      log.fetch({ from: at(from), upTo: log.logEndOffset, maxBytes: MIB, minOneBatch: true, defersLargeBatch: true }),
    );
  const corrupt = (position: number) => disk.flipBits(`${log.dir}/${logName(0)}`, first.length + position, 1);
  return { fetch, corrupt };
}

describe('a fetch of a large batch', () => {
  it('returns it alone, and holds one piece of it at a time', async () => {
    const { fetch } = setUp();
    const fetched = valueOf(await fetch(1));
    const records = fetched.records as LazyBytes;
    await records.load(5 * MIB);
    expect({
      nextOffset: fetched.nextOffset,
      before: records.availableBytes(0),
      there: records.availableBytes(5 * MIB),
    }).toEqual({ nextOffset: 2, before: 0, there: MIB });
    expect((await loadBytes(records)).equals(large)).toBe(true);
    expect(readBatchHeader(valueOf(await fetch(2)).records as Buffer).baseOffset).toBe(2);
  });

  it('fails if the batch is corrupt', async () => {
    const { fetch, corrupt } = setUp();
    corrupt(large.length - 1);
    expect(await fetch(1)).toMatchObject({ ok: false, error: { code: 'CORRUPT_MESSAGE' } });
  });

  it('does not send a piece that was corrupted after the fetch', async () => {
    const { fetch, corrupt } = setUp();
    const { records } = valueOf(await fetch(1));
    corrupt(7 * MIB);
    await expect(loadBytes(records)).rejects.toMatchObject({ code: 'EBADMSG' });
  });

  it('corrects a corrupt leader epoch', async () => {
    const { fetch, corrupt } = setUp();
    corrupt(EPOCH_POSITION);
    expect((await loadBytes(valueOf(await fetch(1)).records)).equals(large)).toBe(true);
  });
});
