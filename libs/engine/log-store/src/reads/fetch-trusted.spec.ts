import { loadBytes, type LazyBytes } from '@milena/bytes';
import type { DiskFile, PageCache } from '@milena/platform';
import { createMemoryDisk, createMemoryDiskWriter, createVirtualTime } from '@milena/platform/testing';
import fc from 'fast-check';
import { awaitFetch } from './fetch-records';
import { DEFAULT_LOG_CONFIG, type LogConfig } from '../base/log-config';
import type { LogFetch } from '../state/partition-log-types';
import { at, batch, corruptFile, logName, NOW, openDirectory, TOPIC_ID, valueOf } from '../testing/log-fixture';

const BATCH_BYTES = batch(100).length;
const BATCHES = 60;
const TRUST_MS = DEFAULT_LOG_CONFIG.trustedCacheMs;
const SOCKET = 7;

/** Has every byte, except those of log files from `evicted.from` up to `evicted.to`. */
class FakePageCache implements PageCache {
  pageBytes = 64;
  evicted = { from: 0, to: 0 };
  /** Until a thread reads from an index. */
  hasEvictedIndexes = false;
  readonly sent: Buffer[] = [];

  has({ path }: DiskFile, position: number, length: number): boolean {
    if (!path.endsWith('.log')) return !this.hasEvictedIndexes;
    return position >= this.evicted.to || position + length <= this.evicted.from;
  }

  peek(file: DiskFile, target: Buffer, position: number): boolean {
    expect(this.has(file, position, target.length)).toBe(true);
    return file.pread(target, position) === target.length;
  }

  send(file: DiskFile, _socket: number, position: number, length: number): number {
    this.sent.push(Buffer.alloc(length));
    return this.peek(file, this.sent.at(-1)!, position) ? length : 0;
  }
}

/** A log of one segment whose batches have 100 offsets each, and have left the write buffer. */
async function fixture(overrides: Partial<LogConfig> = {}, { writeBufferBytes = 256, batches = BATCHES } = {}) {
  const time = createVirtualTime();
  const disk = createMemoryDisk({ clock: time.clock });
  const cache = new FakePageCache();
  const open = disk.open.bind(disk);
  disk.open = (path, options) => {
    const file = open(path, options);
    const read: DiskFile['read'] = (target, position) => {
      if (path.endsWith('.index')) cache.hasEvictedIndexes = false;
      return file.read(target, position);
    };
    return { ...file, read };
  };
  const logs = await openDirectory(disk, time, {
    config: { ...DEFAULT_LOG_CONFIG, retentionMs: undefined, indexIntervalBytes: 2000, ...overrides },
    diskWriter: () => createMemoryDiskWriter({ disk, timers: time.timers }),
    writeBufferBytes,
    checkpointIntervalMs: 0,
    pageCache: cache,
  });
  const log = valueOf(logs.getOrCreate({ topic: 'orders', partition: 0 }, TOPIC_ID));
  const pass = (ms: number) => time.advance(ms);
  const append = () => valueOf(log.appendAsLeader(batch(100), 0));
  for (let index = 0; index < batches; index += 1) {
    append();
    await pass(1);
  }
  /** Fetches `count` batches from the one at `index` on. */
  const fetch = (index: number, count = 8, limits: Partial<LogFetch> = {}) => {
    const read = { from: at(100 * index), upTo: log.logEndOffset, maxBytes: count * BATCH_BYTES, minOneBatch: true };
    return log.fetch({ ...read, readNowMax: 0, ...limits });
  };
  const lazyFrom = async (index: number) => valueOf(await awaitFetch(fetch(index))).records as LazyBytes;
  const evict = (from: number, to: number) => (cache.evicted = { from: from * BATCH_BYTES, to: to * BATCH_BYTES });
  const flip = (position: number) =>
    corruptFile(disk, logName(0), (bytes) => (bytes.writeUInt8(bytes.readUInt8(position) ^ 1, position), bytes));
  return { disk, cache, log, pass, append, fetch, lazyFrom, evict, flip };
}

describe('a fetch of cached records before the tail', () => {
  it('returns at once what a verifying read returns, for any range', async () => {
    const { fetch } = await fixture();
    const offsets = fc.integer({ min: 600, max: 100 * BATCHES }).map(at);
    const limits = { from: offsets, upTo: offsets, maxBytes: fc.nat(30 * BATCH_BYTES), minOneBatch: fc.boolean() };
    const reads = fc.record(limits).filter(({ from, upTo }) => from + 200 < upTo && from < 100 * (BATCHES - 2));
    await fc.assert(
      fc.asyncProperty(reads, async (read) => {
        const trusted = fetch(0, 0, read);
        const expected = valueOf(await awaitFetch(fetch(0, 0, { ...read, readNowMax: undefined as never })));
        expect(trusted.kind).toBe('ready');
        const { records, nextOffset } = valueOf(await awaitFetch(trusted));
        expect((await loadBytes(records)).equals(expected.records as Buffer)).toBe(true);
        expect(nextOffset).toBe(expected.nextOffset);
      }),
      { seed: 37, numRuns: 200 },
    );
  });

  it('leaves an upload the leader epoch of the last batch that it has reached', async () => {
    const { log, fetch, pass } = await fixture();
    log.roll();
    await pass(10);
    expect(fetch(BATCHES - 8)).toMatchObject({ kind: 'ready', nextOffset: log.logEndOffset });
    const source = valueOf(await log.tiering.uploadSource(at(0), log.logEndOffset));
    expect(source).toMatchObject({ endOffset: log.logEndOffset, lastEpoch: 0 });
  });

  it('offers the same bytes as a file range', async () => {
    const { cache, lazyFrom } = await fixture();
    const records = await lazyFrom(10);
    expect(records.fileRange?.sendTo(SOCKET, 5, records.length - 5)).toBe(8 * BATCH_BYTES - 5);
    expect(cache.sent).toEqual([(await loadBytes(records)).subarray(5)]);
  });

  it('verifies records again after log.trusted.cache.ms, and then trusts only those', async () => {
    const { fetch, pass } = await fixture();
    await pass(TRUST_MS);
    expect(fetch(10).kind).toBe('on-disk');
    await awaitFetch(fetch(10));
    expect([5, 10, 17, 40].map((index) => fetch(index).kind)).toEqual(['on-disk', 'ready', 'ready', 'on-disk']);
    const { nextOffset } = valueOf(await awaitFetch(fetch(10, 40)));
    expect(fetch(nextOffset / 100).kind).toBe('on-disk');
    expect(fetch(nextOffset / 100 - 1)).toMatchObject({ nextOffset, isBeforeTail: true });
  });

  it('trusts the start of a segment', async () => {
    const { fetch } = await fixture();
    expect(fetch(0)).toMatchObject({ kind: 'ready', nextOffset: 800 });
  });

  it('verifies the first page after an append has read it from the disk', async () => {
    const { cache, fetch, append, evict, pass } = await fixture({}, { batches: 1 });
    cache.pageBytes = 2 * BATCH_BYTES;
    evict(0, 1);
    append();
    evict(0, 0);
    for (let index = 0; index < 20; index += 1) await (append(), pass(1));
    expect({ reloaded: fetch(0).kind, later: fetch(5).kind }).toEqual({ reloaded: 'on-disk', later: 'ready' });
  });

  it('needs the disk only once after the index was evicted', async () => {
    const { cache, log, fetch, append, pass } = await fixture();
    log.roll();
    for (let index = 0; index < 20; index += 1) await (append(), pass(1));
    await awaitFetch(fetch(10, 20));
    cache.hasEvictedIndexes = true;
    const first = fetch(30, 20);
    await awaitFetch(first);
    expect({ first: first.kind, second: fetch(30, 20).kind }).toEqual({ first: 'on-disk', second: 'ready' });
  });

  it('trusts records again that it has verified in the file while the write buffer still has them', async () => {
    const { fetch, pass } = await fixture({}, { writeBufferBytes: 1 << 20 });
    await pass(TRUST_MS);
    const first = fetch(10);
    await awaitFetch(first);
    expect({ first: first.kind, second: fetch(10).kind }).toEqual({ first: 'on-disk', second: 'ready' });
  });

  it('trusts nothing with log.trusted.cache.ms=0', async () => {
    const { fetch } = await fixture({ trustedCacheMs: 0 });
    await awaitFetch(fetch(10));
    expect(fetch(10).kind).toBe('on-disk');
  });

  it.each([
    ['missed the cache', 10],
    ['hit the cache, and read ahead into evicted bytes', 25],
  ])('verifies what came into the cache with a read that %s', async (_, evictedFrom) => {
    const { fetch, evict, flip } = await fixture();
    evict(evictedFrom, 40);
    flip(30 * BATCH_BYTES + 100);
    await awaitFetch(fetch(10, 8, { readNowMax: undefined as never }));
    evict(0, 0);
    expect(await awaitFetch(fetch(30))).toMatchObject({ ok: false, error: { code: 'CORRUPT_MESSAGE' } });
  });

  it('verifies the page that an append to an evicted file has read from the disk', async () => {
    const { cache, fetch, flip } = await fixture();
    cache.evicted = { from: 0, to: 30 * BATCH_BYTES };
    await awaitFetch(fetch(29, 1, { upTo: at(2900) }));
    flip(30 * BATCH_BYTES + 62);
    expect(fetch(30).kind).toBe('on-disk');
  });

  it('does not trust a batch whose leader epoch the verification had to correct', async () => {
    const { fetch, flip, pass } = await fixture();
    await pass(TRUST_MS);
    flip(12 * BATCH_BYTES + 15);
    valueOf(await awaitFetch(fetch(10)));
    expect(fetch(10).kind).toBe('on-disk');
  });

  it('does not let the file range serve records that were evicted after the fetch', async () => {
    const { lazyFrom, evict, flip } = await fixture();
    const records = await lazyFrom(10);
    evict(12, 13);
    flip(12 * BATCH_BYTES + 100);
    expect(records.fileRange?.sendTo(SOCKET, 0, records.length)).toBeUndefined();
    await expect(loadBytes(records)).rejects.toThrow('EBADMSG');
  });

  it('loads records that the kernel has evicted since it reported them as cached', async () => {
    const { cache, lazyFrom } = await fixture();
    const records = await lazyFrom(10);
    const expected = await loadBytes(records);
    cache.peek = () => false;
    expect(await loadBytes(records)).toEqual(expected);
  });

  it('does not send from a file while the writer may hold its lock, and copies the records instead', async () => {
    const { disk, lazyFrom, append, pass } = await fixture();
    const records = await lazyFrom(10);
    const expected = await loadBytes(records);
    disk.stall();
    append();
    await pass(1);
    expect(records.fileRange?.sendTo(SOCKET, 0, records.length)).toBeUndefined();
    expect(await loadBytes(records)).toEqual(expected);
  });

  it('does not send a tail that is not written yet', async () => {
    const { lazyFrom, append, pass } = await fixture();
    for (let index = 0; index < 8; index += 1) append();
    const records = await lazyFrom(BATCHES);
    expect(records.fileRange?.sendTo(SOCKET, 0, records.length)).toBeUndefined();
    await pass(1);
    expect(records.fileRange?.sendTo(SOCKET, 0, records.length)).toBe(records.length);
  });
});

describe('a search by time in the page cache', () => {
  it('needs no thread, and still verifies its batches', async () => {
    const { disk, log, flip } = await fixture();
    disk.stall();
    expect(await log.offsetForTimestampAsync(NOW, at(1050))).toMatchObject({ value: { offset: 1050 } });
    disk.unstall();
    flip(10 * BATCH_BYTES + 100);
    expect(await log.offsetForTimestampAsync(NOW, at(1050))).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
  });

  it('leaves consumers their trusted range, however many places it reads', async () => {
    const { log, fetch, pass } = await fixture({ indexIntervalBytes: 1 }, { batches: 200 });
    await pass(TRUST_MS / 2);
    for (let index = 199; index > 100; index -= 1) await log.offsetForTimestampAsync(NOW, at(100 * index));
    expect(fetch(10).kind).toBe('ready');
  });

  it('ends the trust in a range into which the kernel may have read ahead', async () => {
    const { log, fetch, evict } = await fixture();
    evict(50, 55);
    await log.offsetForTimestampAsync(NOW, at(1050));
    evict(0, 0);
    expect(fetch(50, 2).kind).toBe('on-disk');
  });
});
