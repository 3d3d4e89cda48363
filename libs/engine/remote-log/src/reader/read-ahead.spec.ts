import { loadBytes } from '@milena/bytes';
import { awaitFetch } from '@milena/log-store';
import { offset, producerId, timestampMs } from '@milena/model';
import { encodeTransactionMarker } from '@milena/record-batch';
import { batch, offsetsOf, QUIET_BYTES, ReaderFixture, valueOf } from '../testing/reader-fixture';

const CACHE_BYTES = 128 * 1024 * 1024;
const LATENCY_MS = 30;
/** The limits of a fetch whose small results are copied at once, as those of a consumer are. */
const COPYING = { readNowMax: 64 * 1024 };

async function quietPartition(segments: number, settings: ConstructorParameters<typeof ReaderFixture>[0] = {}) {
  const fixture = new ReaderFixture({ cacheBytes: CACHE_BYTES, ...settings });
  const partition = await fixture.quiet(segments);
  fixture.service.inject({ latencyMs: LATENCY_MS });
  const before = { ms: fixture.time.nowMs(), gets: fixture.service.requests.get };
  const spent = () => ({ ms: fixture.time.nowMs() - before.ms, gets: fixture.service.requests.get - before.gets });
  return { fixture, partition, spent };
}

describe('a sequential reader of small segments', () => {
  it.each([
    { name: 'a week', hours: 168, roundTripMs: 0, msMax: 700 },
    // More segments than the cache has blocks, at the rate of a year in 30 s.
    { name: 'two months', hours: 1460, roundTripMs: 20, msMax: 5_000 },
  ])('reads $name of hourly uploads in $msMax ms, $roundTripMs ms from the broker', async (scenario) => {
    const { hours, roundTripMs, msMax } = scenario;
    const { fixture, partition, spent } = await quietPartition(hours);
    const { bytes } = await fixture.time.resolve(partition.consume(0, { ...COPYING, roundTripMs }));
    expect(bytes.equals(Buffer.concat(partition.appended))).toBe(true);
    expect(spent().ms).toBeLessThan(msMax);
    // Each segment and index once, and the pages and the manifest.
    expect([spent().gets, fixture.downloads.inFlightMax]).toEqual([2 * hours + Math.ceil(hours / 128), 10]);
  });

  it.each([
    [1, 2],
    [5, 10],
    [100, 40],
  ])('that stops after %i segments has caused %i needless downloads', async (count, wasted) => {
    const { fixture, partition } = await quietPartition(300);
    for (let from = 0; from < count; from += 1) await partition.fetched(from);
    await fixture.time.advance(5_000);
    expect(fixture.downloads.count).toBe(count + wasted);
  });

  it.each([
    ['corrupt', 'log'],
    ['corrupt', 'index'],
    ['not-found', 'log'],
    ['not-found', 'index'],
  ] as const)('stops before a %s %s object in its window, until that is repaired', async (fault, kind) => {
    const { fixture, partition } = await quietPartition(100);
    const url = partition.urlOf(50, kind);
    const intact = fixture.service.objects.get(url) ?? Buffer.alloc(0);
    // The CRC of a batch does not cover its base offset, which ends with byte 7.
    if (fault === 'corrupt') fixture.service.corrupt(url, 7);
    else fixture.service.objects.delete(url);
    const { bytes, error } = await fixture.time.resolve(partition.consume(0, { ...COPYING, roundTripMs: 100 }));
    expect(bytes.equals(Buffer.concat(partition.appended.slice(0, 50)))).toBe(true);
    expect(error).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
    expect([await partition.poll(49, COPYING), await partition.poll(51)]).toEqual([[49], [51]]);
    expect([...fixture.reader.errors()]).toMatchObject([{ kind: fault }]);
    fixture.service.objects.set(url, intact);
    await fixture.time.advance(1_000);
    const rest = await fixture.time.resolve(partition.consume(50, COPYING));
    expect(rest.bytes.equals(Buffer.concat(partition.appended.slice(50)))).toBe(true);
    await fixture.time.advance(71_000);
    expect([[...fixture.reader.errors()], fixture.cachedBytes()]).toEqual([[], 0]);
  });

  it('stays within remote.log.manager.fetch.max.bytes.per.second', async () => {
    const { fixture, partition } = await quietPartition(200, { bytesPerSecondMax: 10 * QUIET_BYTES });
    void partition.consume();
    await fixture.time.advance(10_000);
    // Ten seconds, and the burst of one.
    expect(Math.round(fixture.downloads.count / 10)).toBe(11);
  });

  it('does not delay the reader of another partition', async () => {
    const { fixture, partition } = await quietPartition(500);
    const other = await fixture.quiet(1);
    void partition.consume();
    await fixture.time.advance(500);
    const startMs = fixture.time.nowMs();
    await other.fetched(0);
    // A free thread, the manifest, the index and the records.
    expect(fixture.time.nowMs() - startMs).toBeLessThanOrEqual(4 * LATENCY_MS);
  });
});

test('readers of 1,000 quiet partitions take turns within the limits, and download each segment once', async () => {
  const fixture = new ReaderFixture({ cacheBytes: CACHE_BYTES });
  for (let index = 0; index < 1000; index += 1) await fixture.quiet(2);
  fixture.service.inject({ latencyMs: LATENCY_MS });
  const positions = fixture.partitions.map(() => 0);
  const seen = { spread: 0, cachedBytes: 0 };
  const consumers = fixture.partitions.map(async (partition, index) => {
    for (let from = 0; from < 2; from += 1) {
      await loadBytes(valueOf(await awaitFetch(partition.fetch(from))).records);
      positions[index] = from + 1;
      seen.spread = Math.max(seen.spread, from + 1 - Math.min(...positions));
      seen.cachedBytes = Math.max(seen.cachedBytes, fixture.cachedBytes());
    }
  });
  await fixture.time.resolve(Promise.all(consumers));
  expect([fixture.downloads.count, fixture.downloads.inFlightMax]).toEqual([2000, 10]);
  expect(seen).toEqual({ spread: 1, cachedBytes: CACHE_BYTES });
});

describe('a read of small cached segments', () => {
  it('returns several of them, within its limits', async () => {
    const { fixture, partition } = await quietPartition(50);
    await fixture.time.resolve(partition.consume());
    expect(await partition.poll(1, { ...COPYING, maxBytes: 3 * QUIET_BYTES })).toEqual([1, 2, 3]);
    expect(await partition.poll(1, { ...COPYING, maxBytes: 3 * QUIET_BYTES - 1 })).toEqual([1, 2]);
    expect(await partition.poll(1, { ...COPYING, upTo: offset(3) })).toEqual([1, 2]);
    expect(await partition.poll(1, { readNowMax: 2 * QUIET_BYTES })).toEqual([1, 2]);
    expect(await partition.poll(1, { ...COPYING, maxBytes: 1e6 })).toHaveLength(Math.floor(4096 / QUIET_BYTES));
  });

  it('lists each of their aborted transactions once', async () => {
    const producer = (id: number) => ({ producerId: producerId(id), producerEpoch: 0 });
    const data = (id: number) => batch({ ...producer(id), baseSequence: 0, isTransactional: true }, 10);
    const abort = (id: number) =>
      encodeTransactionMarker({ ...producer(id), outcome: 'abort', coordinatorEpoch: 0, timestamp: timestampMs(1) });
    const fixture = new ReaderFixture();
    const partition = await fixture.tiered([[data(1)], [data(2)], [abort(1)], [data(3), abort(3)], [abort(2)]]);
    await fixture.time.resolve(partition.consume());
    const { records, abortedTransactions } = valueOf(await partition.fetched(0, { ...COPYING, listsAborted: true }));
    expect(offsetsOf(await loadBytes(records))).toEqual([0, 1, 2, 3, 4, 5]);
    expect(abortedTransactions?.map((each) => each.producerId)).toEqual([1, 2, 3]);
  });
});
