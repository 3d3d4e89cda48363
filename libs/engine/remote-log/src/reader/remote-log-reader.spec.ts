import { loadBytes, type LazyBytes } from '@milena/bytes';
import { offset, producerId, timestampMs } from '@milena/model';
import { sleep } from '@milena/platform';
import { emptyBatch, encodeTransactionMarker, readBatchHeader } from '@milena/record-batch';
import { batch, BATCH_BYTES, offsetsOf, ReaderFixture, valueOf } from '../testing/reader-fixture';

const CHUNK = 4 * BATCH_BYTES;
const STORAGE_ERROR = { ok: false, error: { code: 'KAFKA_STORAGE_ERROR' } };

const transactional = (id: number) =>
  batch({ producerId: producerId(id), producerEpoch: 0, baseSequence: 0, isTransactional: true });
const abort = (id: number) =>
  encodeTransactionMarker({
    producerId: producerId(id),
    producerEpoch: 0,
    outcome: 'abort',
    coordinatorEpoch: 0,
    timestamp: timestampMs(1),
  });
const at = (timestamp: number) => batch({ timestamp: timestampMs(timestamp) });

describe('a read below the local log start offset', () => {
  it('returns the appended bytes from any offset, within the limits of the read', async () => {
    const fixture = new ReaderFixture();
    const segments = [9, 1, 13, 4, 6].map((count) =>
      Array.from({ length: count }, (_, index) => batch({}, 100 + 300 * index)),
    );
    const partition = await fixture.tiered(segments, [batch(), batch()]);
    expect([partition.log.logStartOffset, partition.log.localLogStartOffset]).toEqual([0, 33]);
    for (const from of [20, 3, 0, 32, 9]) {
      const { bytes } = await fixture.time.resolve(partition.consume(from, { maxBytes: 2500 }));
      expect(bytes.equals(Buffer.concat(partition.appended.slice(from)))).toBe(true);
    }
    const sizeOf = (index: number) => partition.appended[index]?.length ?? 0;
    expect(await partition.poll(1, { maxBytes: sizeOf(1) + sizeOf(2) })).toEqual([1, 2]);
    expect(await partition.poll(1, { maxBytes: sizeOf(1) + sizeOf(2) - 1 })).toEqual([1]);
    expect(await partition.poll(1, { maxBytes: 1 })).toEqual([1]);
    expect(await partition.poll(1, { maxBytes: 1, minOneBatch: false })).toEqual([]);
    expect(await partition.poll(0, { upTo: offset(2) })).toEqual([0, 1]);
  });

  it('KAFKA-15388: continues after the gaps and the empty batches of a topic that was once compacted', async () => {
    const fixture = new ReaderFixture({ cacheBytes: 1 });
    const afterGap = batch({ baseOffset: offset(10) });
    const empty = emptyBatch(batch(), readBatchHeader(batch()));
    const partition = await fixture.tiered(
      [[batch(), afterGap], [afterGap], [empty], [empty], [batch()], [empty]],
      [batch()],
    );
    const first = async (from: number) =>
      offsetsOf(await loadBytes(valueOf(await partition.fetched(from, { skipsEmpty: true })).records))[0];
    expect([await first(1), await first(12), await first(23), await first(26)]).toEqual([11, 22, 25, 27]);
  });

  it('KAFKA-17801, KAFKA-16780: lists the aborted transactions of its records from one index', async () => {
    const fixture = new ReaderFixture();
    const segments = [[transactional(1), abort(1), transactional(2), transactional(3)], [batch(), batch()], [abort(2)]];
    const partition = await fixture.tiered(segments, [abort(3)]);
    const aborted = async (from: number, maxBytes: number) =>
      valueOf(await partition.fetched(from, { maxBytes, listsAborted: true, isLookup: true })).abortedTransactions?.map(
        (each) => each.producerId,
      );
    const before = fixture.service.requests.get;
    expect([await aborted(0, 1), await aborted(2, 1), await aborted(0, CHUNK)]).toEqual([[1], [2], [1, 2, 3]]);
    // The manifest, a page, an index and a chunk.
    expect(fixture.service.requests.get - before).toBe(4);
    expect(await aborted(5, 1)).toEqual([2, 3]);
  });

  it('serves a batch that is larger than a chunk and than the cache', async () => {
    const fixture = new ReaderFixture({ cacheBytes: 2 * CHUNK });
    const partition = await fixture.tiered([[batch(), batch({}, 10 * CHUNK), batch()]]);
    const { bytes } = await fixture.time.resolve(partition.consume());
    expect([offsetsOf(bytes), fixture.downloads.count]).toEqual([[0, 1, 2], 3]);
  });

  it('KAFKA-15481: shares the downloads of concurrent readers', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.uniform(1, 4);
    const before = fixture.service.requests.get;
    await fixture.time.resolve(Promise.all([0, 0, 1, 2, 3].map((from) => partition.consume(from))));
    expect(fixture.service.requests.get - before).toBe(3);
  });

  it('finds the result of a download that outlasted its reader', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.uniform(1, 4);
    fixture.service.inject({ latencyMs: 2_000 });
    expect(await partition.poll(0)).toBeUndefined();
    await fixture.time.advance(7_000);
    expect([await partition.poll(0), fixture.downloads.count]).toEqual([[0, 1, 2, 3], 1]);
  });

  it('does not return cached records after a truncation of the log', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.tiered([[batch()]], [batch()]);
    await partition.fetched(0);
    partition.log.truncateTo(offset(1));
    expect(await partition.poll(0)).toBeUndefined();
  });
});

describe('read-ahead', () => {
  it('hides the latency of the store from a sequential reader, across segments', async () => {
    const fixture = new ReaderFixture({ cacheBytes: 128 * CHUNK });
    const partition = await fixture.uniform(4, 256);
    fixture.service.inject({ latencyMs: 50 });
    const startMs = fixture.time.clock.monotonicMs();
    const { bytes } = await fixture.time.resolve(partition.consume(), 60_000);
    expect([bytes.length, fixture.downloads.bytes]).toEqual([256 * CHUNK, 256 * CHUNK]);
    expect(fixture.downloads.count).toBeLessThan(32);
    expect(fixture.downloads.inFlightMax).toBeGreaterThan(1);
    // Virtual time. One download per chunk would take 256 round trips.
    expect((fixture.time.clock.monotonicMs() - startMs) / 50).toBeLessThan(24);
  });

  it('downloads one chunk for a reader of one record', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.uniform(1, 40);
    await partition.fetched(7, { maxBytes: 1 });
    await fixture.time.advance(1_000);
    expect(fixture.downloads.bytes).toBe(CHUNK);
  });
});

describe('a cache that is too small for its readers', () => {
  it('serves all partitions in turn, and downloads each chunk once', async () => {
    const fixture = new ReaderFixture({ cacheBytes: 5 * CHUNK, inFlightMax: 3, pendingMax: 4 });
    for (let index = 0; index < 40; index += 1) await fixture.uniform(1, 12);
    const positions = fixture.partitions.map(() => 0);
    let spread = 0;
    // One consumer of all partitions, which always lists them in the same order.
    for (let round = 0; round < 200; round += 1) {
      for (const [index, partition] of fixture.partitions.entries()) {
        const from = positions[index] ?? 0;
        positions[index] = from + ((await partition.poll(from, { maxBytes: CHUNK / 2 }))?.length ?? 0);
      }
      spread = Math.max(spread, Math.max(...positions) - Math.min(...positions));
      expect(fixture.cachedBytes()).toBeLessThanOrEqual(5 * CHUNK);
      await fixture.time.advance(100);
    }
    expect(new Set(positions)).toEqual(new Set([12]));
    expect(spread).toBeLessThan(12);
    expect([fixture.downloads.count, fixture.downloads.inFlightMax]).toEqual([120, 3]);
  });

  it('serves more consumers of one partition than the queue has places', async () => {
    const fixture = new ReaderFixture({ cacheBytes: 2 * CHUNK, inFlightMax: 1, pendingMax: 1, indexCacheBytes: 1 });
    const partition = await fixture.uniform(5, 16);
    const starts = Array.from({ length: 20 }, (_, index) => 4 * index);
    const results = await fixture.time.resolve(Promise.all(starts.map((from) => partition.consume(from))), 120_000);
    expect(results.map(({ bytes }) => 80 - bytes.length / BATCH_BYTES)).toEqual(starts);
  });

  it('takes the memory from a client that stops reading, and downloads its records again', async () => {
    const fixture = new ReaderFixture({ cacheBytes: CHUNK });
    const partition = await fixture.uniform(1, 8);
    const stalled = valueOf(await partition.fetched(1)).records as LazyBytes;
    await partition.poll(4);
    await fixture.time.advance(5_000);
    expect(stalled.isInMemory).toBe(true);
    await fixture.time.advance(6_000);
    expect([await partition.poll(4), stalled.availableBytes(0)]).toEqual([[4, 5, 6, 7], 0]);
    expect(await fixture.time.resolve(loadBytes(stalled))).toEqual(Buffer.concat(partition.appended.slice(1, 4)));
  });

  it('is empty after a minute without reads', async () => {
    const fixture = new ReaderFixture();
    await (await fixture.uniform(1, 4)).fetched(0);
    expect(fixture.cachedBytes()).toBe(CHUNK);
    await fixture.time.advance(71_000);
    expect(fixture.cachedBytes()).toBe(0);
  });
});

test('remote.log.manager.fetch.max.bytes.per.second limits the downloads, and can be raised', async () => {
  const fixture = new ReaderFixture({ bytesPerSecondMax: CHUNK });
  const consumed = (await fixture.uniform(1, 400)).consume();
  await fixture.time.advance(10_000);
  expect(Math.round(fixture.downloads.bytes / CHUNK / 4)).toBe(3);
  fixture.settings = { ...fixture.settings, bytesPerSecondMax: 1e9 };
  expect((await fixture.time.resolve(consumed, 1_000)).bytes).toHaveLength(100 * CHUNK);
});

describe('a failed download', () => {
  it.each(['log', 'index'] as const)(
    'KAFKA-15511, KAFKA-18787: of a corrupt %s object is an error until it is repaired',
    async (kind) => {
      const fixture = new ReaderFixture();
      const partition = await fixture.uniform(3, 32);
      const url = partition.urlOf(1, kind);
      const intact = fixture.service.objects.get(url) ?? Buffer.alloc(0);
      fixture.service.corrupt(url);
      const { bytes, error } = await fixture.time.resolve(partition.consume());
      const readable = kind === 'log' ? 48 : 32;
      expect(bytes.equals(Buffer.concat(partition.appended.slice(0, readable)))).toBe(true);
      expect(error).toMatchObject(STORAGE_ERROR);
      const named = expect.stringContaining(url.slice(url.indexOf('topics/'))) as string;
      expect([...fixture.reader.errors()]).toMatchObject([{ kind: 'corrupt', message: named }]);
      expect(JSON.stringify(fixture.logger.lines)).toEqual(named);
      expect((await fixture.time.resolve(partition.consume(64))).error).toBeUndefined();
      fixture.service.objects.set(url, intact);
      await fixture.time.advance(1_000);
      expect((await fixture.time.resolve(partition.consume(readable))).error).toBeUndefined();
      expect([...fixture.reader.errors()]).toEqual([]);
    },
  );

  it('of a missing object is an error, and is retried with a backoff however often clients fetch', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.uniform(2, 4);
    fixture.service.objects.delete(partition.urlOf(0, 'log'));
    expect(await partition.fetched(0)).toMatchObject(STORAGE_ERROR);
    const results = new Set();
    for (let round = 0; round < 600; round += 1) {
      results.add(await partition.poll(round % 4));
      await fixture.time.advance(50);
    }
    expect([results, fixture.downloads.count]).toEqual([new Set(['KAFKA_STORAGE_ERROR']), 8]);
  });

  it('is repeated at once if a commit has replaced the manifest meanwhile', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.uniform(2, 4);
    fixture.service.inject({ keyIncludes: partition.state?.manifest ?? '', latencyMs: 1_000 });
    const consumed = partition.consume(4);
    await fixture.time.resolve(partition.commit(offset(4)));
    expect(offsetsOf((await fixture.time.resolve(consumed)).bytes)).toEqual([4, 5, 6, 7]);
  });

  it('of a segment that retention has removed returns no later records, and is not reported', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.uniform(2, 4);
    await fixture.time.resolve(partition.commit(offset(4)));
    expect(await partition.fetched(0)).toMatchObject(STORAGE_ERROR);
    expect([[...fixture.reader.errors()], fixture.logger.lines]).toEqual([[], []]);
    partition.log.deleteRecordsBefore(offset(4));
    expect(await partition.fetched(0)).toMatchObject({ error: { code: 'OFFSET_OUT_OF_RANGE' } });
  });

  it('KAFKA-19599: is retriable while the broker has no state of the remote log', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.uniform(1, 4);
    partition.state = undefined;
    expect(await partition.fetched(0)).toMatchObject(STORAGE_ERROR);
    expect(
      await fixture.time.resolve(partition.log.offsetForTimestampAsync(timestampMs(1), offset(0), 1e9)),
    ).toMatchObject(STORAGE_ERROR);
  });

  it('KAFKA-19795: from a store that hangs costs one request for 10,000 waiting fetches, and a close ends them', async () => {
    const fixture = new ReaderFixture();
    const partition = await fixture.uniform(1, 4);
    fixture.service.inject({ fault: 'hang' });
    const before = fixture.service.requests.get;
    let woken = 0;
    const watches = Array.from({ length: 10_000 }, () => {
      const attempt = partition.fetch(0);
      return attempt.kind === 'remote' ? attempt.watch(() => (woken += 1)) : undefined;
    });
    await fixture.time.resolve(sleep(fixture.time.timers, 500));
    for (const watch of watches.slice(10)) watch?.cancel();
    fixture.reader.close();
    expect([woken, fixture.service.requests.get - before, await partition.poll(0)]).toEqual([
      10,
      1,
      'KAFKA_STORAGE_ERROR',
    ]);
  });
});

describe('a lookup by timestamp', () => {
  const TIMES = [[10, 90, 20, 30, 31, 32], [15, 40], [50, 45, 70, 41, 42, 70], [60], [65, 66]];

  async function withTimes(local: readonly number[]) {
    const fixture = new ReaderFixture();
    const partition = await fixture.tiered(
      TIMES.map((times) => times.map(at)),
      local.map(at),
    );
    const deadlineMs = () => fixture.time.clock.monotonicMs() + 5_000;
    const { log } = partition;
    return {
      fixture,
      log,
      times: partition.appended.map((each) => readBatchHeader(each).maxTimestamp as number),
      byTime: (time: number) =>
        fixture.time.resolve(log.offsetForTimestampAsync(timestampMs(time), undefined, deadlineMs()), 60_000),
      newest: () => fixture.time.resolve(log.offsetOfMaxTimestampAsync(deadlineMs())),
    };
  }

  it.each([[[5, 70]], [[80]], [[]]])(
    'finds the first record from any log start offset, with the local times %j',
    async (local) => {
      const { log, times, byTime, newest } = await withTimes(local);
      for (let start = 0; start < times.length; start += 1) {
        log.deleteRecordsBefore(offset(start));
        const firstFrom = (time: number) => times.findIndex((each, index) => index >= start && each >= time);
        for (const time of [0, 31, 41, 66, 71, 91])
          expect(valueOf(await byTime(time))?.offset ?? -1).toBe(firstFrom(time));
        const timestamp = Math.max(...times.slice(start));
        expect(valueOf(await newest())).toEqual({ offset: firstFrom(timestamp), timestamp, leaderEpoch: 0 });
        expect(log.maxTimestamp).toBeGreaterThanOrEqual(timestamp);
      }
    },
  );

  it('ends at its deadline if the store hangs, and needs no store for a time after the remote log', async () => {
    const { fixture, byTime, newest } = await withTimes([100]);
    fixture.service.inject({ fault: 'hang' });
    expect(await byTime(50)).toMatchObject({ error: { code: 'REQUEST_TIMED_OUT' } });
    expect([valueOf(await byTime(91))?.offset, valueOf(await newest())?.offset]).toEqual([17, 17]);
  });
});
