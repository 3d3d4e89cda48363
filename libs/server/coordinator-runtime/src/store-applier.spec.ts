import { ByteWriter } from '@milena/bytes';
import { DEFAULT_LOG_CONFIG, type PartitionLog } from '@milena/log-store';
import { openQueuedLog } from '@milena/log-store/testing';
import {
  NO_EPOCH,
  offset,
  producerId,
  timestampMs,
  uuidFromBytes,
  uuidToBytes,
  ZERO_OFFSET,
  type KeyedBytes,
} from '@milena/model';
import { noMeter, silentLogger, type StateChange, type StateEntry } from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryStateStores,
  createSeededRandom,
  createVirtualTime,
} from '@milena/platform/testing';
import { encodeBatch, encodeTransactionMarker } from '@milena/record-batch';
import { compactPages } from './compact-pages';
import { CoordinatorStore } from './coordinator-store';
import { StoreApplier } from './store-applier';
import { emptyManifest, manifestAfter } from './store-manifest';
import { encodePage, pageRecords } from './store-page';

type Image = ReadonlyMap<string, string>;

const TOPIC_ID = uuidFromBytes(Buffer.alloc(16, 7));
const TOPIC_PARTITION = { topic: '__consumer_offsets', partition: 0 };
const LOG_DIR = '/data/__consumer_offsets-0';
const STORE_DIR = '/data/.coordinator-state';
const NOTHING = { image: new Map(), nextOffset: 0, epoch: NO_EPOCH };

function record(key: number, value: number | null): KeyedBytes {
  return { key: Buffer.from(`key-${key}`), value: value === null ? null : Buffer.from(`${value}`.padEnd(100)) };
}

function records(count: number, value: number | null): readonly KeyedBytes[] {
  return Array.from({ length: count }, (_, key) => record(key, value));
}

function replay(image: Image, entries: readonly KeyedBytes[]): Image {
  const next = new Map(image);
  for (const { key, value } of entries) {
    if (value === null) next.delete(key.toString());
    else next.set(key.toString(), value.toString());
  }
  return next;
}

/** A fully committed log and its store. `expected` is the result of replaying the log. */
class Fixture {
  readonly time = createVirtualTime();
  readonly stateStores = createMemoryStateStores({ timers: this.time.timers, latencyMs: { min: 1, max: 1 } });
  readonly disk = createMemoryDisk();
  log = this.openLog();
  store = this.openStore();
  applier = this.#createApplier();
  expected: Image = new Map();
  /** Records that were replayed from the store since the last restart. */
  replayed = 0;

  openLog({ firstDirtyOffset = ZERO_OFFSET, recoveryPoint = ZERO_OFFSET } = {}): PartitionLog {
    return openQueuedLog({
      timers: undefined,
      disk: this.disk,
      clock: this.time.clock,
      logger: silentLogger,
      dir: LOG_DIR,
      topicPartition: TOPIC_PARTITION,
      config: DEFAULT_LOG_CONFIG,
      recoveryPoint,
      isCheckpointed: recoveryPoint > 0,
      cleanShutdown: false,
      firstDirtyOffset,
      recoveryRules: undefined,
      onRecoveryPointLowered() {},
    });
  }

  openStore(): CoordinatorStore {
    const { stateStores, time } = this;
    const { clock, timers } = time;
    return new CoordinatorStore({ stateStores, dir: STORE_DIR, logger: silentLogger, clock, timers, meter: noMeter });
  }

  append(entries: readonly KeyedBytes[]): void {
    const header = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, timestamp: timestampMs(0) };
    expect(this.log.appendAsLeader(encodeBatch({ ...header, records: entries }), 0).ok).toBe(true);
    this.expected = replay(this.expected, entries);
  }

  /** Appends records and waits until they are stored. */
  async commit(entries: readonly KeyedBytes[]): Promise<void> {
    this.append(entries);
    this.applier.committed();
    await this.time.advance(2000);
  }

  restart(): void {
    void this.applier.close();
    this.stateStores.crash('keep');
    this.store = this.openStore();
    this.applier = this.#createApplier();
    this.replayed = 0;
  }

  restartAndLoad() {
    this.restart();
    return this.time.resolve(this.applier.load(() => Promise.resolve()));
  }

  /** Kills the applier, changes the store's entries, and returns them as they were before. */
  async edit(change: (entries: readonly StateEntry[]) => readonly StateChange[]): Promise<readonly StateEntry[]> {
    this.restart();
    const store = await this.time.resolve(this.stateStores.open(STORE_DIR));
    const entries = await this.time.resolve(store.range({ gte: Buffer.of(0), lt: Buffer.of(255) }));
    await this.time.resolve(store.write(change(entries)));
    await this.time.resolve(store.close());
    return entries;
  }

  /** Expects that the store is ignored now, and that it is rebuilt without a further commit. */
  async expectRebuild(): Promise<void> {
    expect(await this.restartAndLoad()).toEqual(NOTHING);
    await this.time.advance(2000);
    expect(await this.restartAndLoad()).toMatchObject({ image: this.expected, nextOffset: this.log.logEndOffset });
  }

  #createApplier(): StoreApplier<Image> {
    const { log, store, time } = this;
    return new StoreApplier<Image>({
      partition: { topicPartition: TOPIC_PARTITION, topicId: TOPIC_ID, log, readableEnd: () => log.logEndOffset },
      stallTimeoutMs: 5000,
      emptyImage: new Map(),
      supersedingKey: (key) => Buffer.from(key.toString().replace('change', 'key')),
      replay: (image, entries) => {
        this.replayed += entries.length;
        return replay(image, entries);
      },
      store,
      clock: time.clock,
      timers: time.timers,
      meter: noMeter,
      logger: silentLogger,
      after: Promise.resolve(),
    });
  }
}

test('the store holds hundreds of records per entry', async () => {
  const fixture = new Fixture();
  await fixture.commit(records(5000, 1));
  expect((await fixture.edit(() => [])).length).toBeLessThan(15);
  expect(await fixture.restartAndLoad()).toEqual({ image: fixture.expected, nextOffset: 5000, epoch: 0 });
});

test('a load replays at most 1.5 times the live records, however often they were overwritten', async () => {
  const fixture = new Fixture();
  await fixture.commit(records(3000, 0));
  for (let value = 1; value <= 20; value += 1) await fixture.commit(records(700, value));
  expect((await fixture.restartAndLoad()).image).toEqual(fixture.expected);
  expect(fixture.replayed).toBeLessThanOrEqual(4500);
});

test('records that hold only changes stay until their superseding key is written', async () => {
  const fixture = new Fixture();
  const change = (key: number): KeyedBytes => ({ ...record(key, 1), key: Buffer.from(`change-${key}`) });
  await fixture.commit([change(0), change(0), change(5000), change(5000), ...records(1000, 1), change(0), change(0)]);
  const pages = (await fixture.edit(() => [])).slice(0, -1);
  const keys = pages.flatMap(({ value }) => pageRecords({ number: 0, bytes: value })).map(({ key }) => String(key));
  expect(keys.filter((key) => key.startsWith('change'))).toEqual([
    'change-5000',
    'change-5000',
    'change-0',
    'change-0',
  ]);
});

test('small pages are merged', async () => {
  const fixture = new Fixture();
  for (let key = 0; key < 300; key += 1) await fixture.commit([record(key, 1)]);
  expect((await fixture.edit(() => [])).length).toBeLessThan(70);
  expect((await fixture.restartAndLoad()).image).toEqual(fixture.expected);
});

test.each([1, 2, 3])('the pages yield the same state wherever a compaction is killed (seed %d)', async (seed) => {
  const fixture = new Fixture();
  const { time } = fixture;
  const random = createSeededRandom(seed);
  const below = (limit: number): number => Math.floor(random.fraction() * limit);
  let manifest = emptyManifest(TOPIC_ID);
  const outcomes = new Set<string>();
  for (let step = 0; step < 40; step += 1) {
    const entries = Array.from({ length: 1 + below(500) }, () => record(below(2000), below(4) === 0 ? null : step));
    fixture.append(entries);
    const change = { removed: [], added: [encodePage(manifest.nextPage, entries)] };
    manifest = { ...manifestAfter(manifest, change), nextOffset: fixture.log.logEndOffset, epoch: 0 };
    await time.resolve(fixture.store.write(0, change, manifest));
    let outcome = 'killed';
    const options = {
      store: fixture.store,
      partition: 0,
      isCancelled: () => false,
      supersedingKey: undefined,
      keysMax: 600,
    };
    void compactPages(options, manifest).then((result) => (outcome = typeof result === 'string' ? result : 'done'));
    await time.advance(below(12));
    outcomes.add(outcome);
    expect((await fixture.restartAndLoad()).image).toEqual(fixture.expected);
    const stored = await time.resolve(fixture.store.manifest(0));
    if (typeof stored !== 'object') throw new Error('the manifest is lost');
    manifest = stored;
  }
  expect([...outcomes].sort()).toEqual(['done', 'killed']);
});

test('deleted keys leave nothing in the store', async () => {
  const fixture = new Fixture();
  await fixture.commit(records(8000, 1));
  // Overwrite first, so that the pages with the tombstones reach the share that triggers compaction.
  fixture.append(records(8000, 2));
  await fixture.commit(records(8000, null));
  const pages = (await fixture.edit(() => [])).slice(0, -1);
  expect(pages.flatMap(({ value }) => pageRecords({ number: 0, bytes: value }))).toEqual([]);
  expect(await fixture.restartAndLoad()).toEqual({ image: new Map(), nextOffset: 24_000, epoch: 0 });
});

describe('a store is ignored and rebuilt', () => {
  const flip = ({ key, value }: StateEntry): StateChange => ({
    key,
    value: Buffer.from(value.map((byte, at) => (at === 27 ? byte ^ 1 : byte))),
  });
  const remove = ({ key }: StateEntry): StateChange => ({ key, value: undefined });

  test.each<[string, (entries: readonly StateEntry[]) => readonly StateChange[]]>([
    ['a bit of a page is flipped', (entries) => entries.slice(1, 2).map(flip)],
    ['a bit of the manifest is flipped', (entries) => entries.slice(-1).map(flip)],
    ['a page is missing', (entries) => entries.slice(1, 2).map(remove)],
    ['the last page is missing', (entries) => entries.slice(-2, -1).map(remove)],
    ['the manifest is missing', (entries) => entries.slice(-1).map(remove)],
    [
      'a page is replaced by a valid one',
      (entries) => entries.slice(0, 1).map(({ key }) => ({ key, value: encodePage(0, [record(0, 9)]).bytes })),
    ],
  ])('if %s', async (_, change) => {
    const fixture = new Fixture();
    await fixture.commit(records(3000, 1));
    await fixture.edit(change);
    await fixture.expectRebuild();
  });

  test('if it has format version 1, with one entry per record', async () => {
    const fixture = new Fixture();
    fixture.append(records(500, 1));
    const position = new ByteWriter();
    position.bytes(uuidToBytes(TOPIC_ID));
    position.int64(500);
    position.int32(0);
    await fixture.edit(() => [
      ...records(500, 1).map(({ key }) => ({ key: Buffer.concat([Buffer.of(1, 0, 0, 0, 0), key]), value: key })),
      { key: Buffer.of(2, 0, 0, 0, 0), value: position.finish() },
    ]);
    await fixture.expectRebuild();
    expect(await fixture.edit(() => [])).toHaveLength(2);
  });

  test('if the log cleaner has overtaken it, because the log may have lost tombstones', async () => {
    const fixture = new Fixture();
    await fixture.commit(records(10, 1));
    fixture.append(records(5, null));
    await fixture.log.close();
    fixture.log = fixture.openLog({ firstDirtyOffset: offset(15) });
    await fixture.expectRebuild();
  });

  test('if the log was copied again from a leader that has removed tombstones beyond it', async () => {
    const fixture = new Fixture();
    await fixture.commit(records(10, 1));
    fixture.log.startCopyOf({ logStartOffset: ZERO_OFFSET, purgeOffset: offset(15) });
    fixture.expected = new Map();
    for (let key = 20; key < 32; key += 1) fixture.append([record(key, 2)]);
    fixture.applier.committed();
    await fixture.time.advance(2000);
    await fixture.commit([record(40, 2), record(41, 2), record(42, 2)]);
    expect((await fixture.restartAndLoad()).image).toEqual(fixture.expected);
  });
});

describe('the store takes no aborted record for committed, although a start has skipped the corrupt abort marker', () => {
  const file = (base: number, kind: string): string => `${LOG_DIR}/${String(base).padStart(20, '0')}.${kind}`;

  test.each(['before', 'after'])('if it reads the log %s the repair', async (when) => {
    const fixture = new Fixture();
    const { time, disk } = fixture;
    const producer = { producerId: producerId(7), producerEpoch: 0, timestamp: timestampMs(0) };
    const header = { ...producer, baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, isTransactional: true };
    for (const [key, outcome] of (['abort', 'commit'] as const).entries()) {
      fixture.log.appendAsLeader(encodeBatch({ ...header, baseSequence: key, records: [record(key, 1)] }), 0);
      fixture.log.roll();
      fixture.log.appendAsLeader(encodeTransactionMarker({ ...producer, outcome, coordinatorEpoch: 0 }), 0);
      fixture.log.roll();
    }
    await fixture.log.close();
    for (const name of disk.list(LOG_DIR)) if (/snapshot$|txn/.test(name)) disk.removeFile(`${LOG_DIR}/${name}`);
    const flipMarker = (): void => disk.flipBits(file(1, 'log'), 65, 1);
    flipMarker();
    fixture.log = fixture.openLog({ recoveryPoint: offset(4) });
    expect(fixture.log.logEndOffset).toBe(4);
    fixture.restart();
    const apply = (): Promise<void> => {
      fixture.applier.committed();
      return time.advance(2000);
    };
    const { integrity } = fixture.log;
    const pause = (): Promise<boolean> => Promise.resolve(true);
    if (when === 'before') await apply();
    flipMarker();
    await time.resolve(integrity.markStateStale(offset(1)));
    await time.resolve(integrity.scan(offset(1), pause));
    if (when === 'after') await apply();
    await time.resolve(integrity.rebuildDerivedState({ isCompacted: true, highWatermark: offset(4), pause }));
    await apply();
    const { image, nextOffset } = await fixture.restartAndLoad();
    expect([[...image.keys()], nextOffset]).toEqual([['key-1'], 4]);
  });
});

test('closing the applier does not wait for the rest of a load', async () => {
  const fixture = new Fixture();
  for (let value = 0; value < 2; value += 1) fixture.append(records(8000, value));
  await fixture.commit(records(8000, 2));
  fixture.restart();
  const loaded = fixture.applier.load(() => {
    void fixture.applier.close();
    return Promise.resolve();
  });
  expect(await fixture.time.resolve(loaded)).toEqual(NOTHING);
  expect(fixture.replayed).toBeLessThan(3000);
});

test('a coordinator loads from its log while the store is stalled', async () => {
  const fixture = new Fixture();
  await fixture.commit(records(3, 1));
  fixture.stateStores.open = () => new Promise(() => undefined);
  expect(await fixture.restartAndLoad()).toEqual(NOTHING);
});
