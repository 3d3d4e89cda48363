import { TOPIC, endTransaction, replicaOn, writeInTransaction } from '@milena/replica-manager/testing';
import { ScrubberFixture } from './testing/scrubber-fixture';

const DIR = `/data/${TOPIC.name}-0`;
const PARTITION = { topic: TOPIC.name, partition: 0 };
const FIRST = `${DIR}/${'0'.repeat(20)}.log`;
const VALUES = ['a', 'b', 'c', 'd'];

/** Three replicas, led by broker 1, with one batch per segment. */
async function cluster(config: Record<string, string>): Promise<ScrubberFixture> {
  const fixture = new ScrubberFixture({ config });
  await fixture.start(1, 2, 3);
  fixture.createTopic([1, 2, 3], {}, { 'segment.ms': '100' });
  for (const value of VALUES) {
    await fixture.time.advance(200);
    await fixture.produced(1, [value]);
  }
  await fixture.time.advance(1000);
  return fixture;
}

function firstSegment(fixture: ScrubberFixture, id: number): Buffer {
  const file = fixture.disk(id).open(FIRST, { readOnly: true });
  const bytes = Buffer.alloc(file.size());
  file.pread(bytes, 0);
  file.close();
  return bytes;
}

const states = (fixture: ScrubberFixture, id: number) =>
  fixture
    .broker(id)
    .server.scrubber.corruptRanges()
    .map(({ state }) => state);

describe('the log scrubber', () => {
  test('repairs what a fetch finds, after a retriable error; the leader resigns and stays in the ISR', async () => {
    const fixture = await cluster({ 'log.scrubber.enable': 'false' });
    fixture.disk(1).flipBits(FIRST, 65, 1);
    const response = fixture.fetch(1, 0, { maxWaitMs: 500 });
    await fixture.time.advance(1000);
    expect(response.outcome?.error).toBe('KAFKA_STORAGE_ERROR');
    expect(fixture.partition).toMatchObject({ leader: 2, isr: [1, 2, 3] });
    expect(firstSegment(fixture, 1)).toEqual(firstSegment(fixture, 2));
    expect(states(fixture, 1)).toEqual([]);
  });

  test('loses no record that was acknowledged with acks=1 when the leader resigns', async () => {
    const fixture = await cluster({ 'log.scrubber.enable': 'false', 'broker.fast.fencing.timeout.ms': '0' });
    for (const id of [2, 3]) fixture.network.block('host1', `host${id}`);
    expect((await fixture.produced(1, ['before'], { acks: 1 })).error).toBe('NONE');
    fixture.disk(1).flipBits(FIRST, 65, 1);
    fixture.fetch(1, 0, { maxWaitMs: 500 });
    await fixture.time.advance(1000);
    const during = fixture.produce(1, ['during'], { acks: 1 });
    await fixture.time.advance(1000);
    expect([fixture.partition.leader, during.outcome]).toEqual([1, undefined]);
    fixture.network.healAll();
    await fixture.time.advance(5000);
    expect(fixture.partition.leader).toBe(2);
    expect(during.outcome?.error).toBe('NONE');
    expect(fixture.broker(2).server.context.replicaLogs.find(PARTITION)?.highWatermark).toBe(VALUES.length + 2);
  });

  test('acknowledges acks=1 at once again when an ISR change has ended an attempt to resign', async () => {
    const fixture = await cluster({ 'log.scrubber.enable': 'false', 'broker.fast.fencing.timeout.ms': '0' });
    for (const id of [2, 3]) fixture.network.block('host1', `host${id}`);
    await fixture.produced(1, ['before'], { acks: 1 });
    fixture.disk(1).flipBits(FIRST, 65, 1);
    fixture.fetch(1, 0, { maxWaitMs: 500 });
    await fixture.time.advance(1000);
    const during = fixture.produce(1, ['during'], { acks: 1 });
    fixture.changePartition({ isr: [1, 2] });
    await fixture.time.advance(100);
    expect([fixture.partition.leader, during.outcome?.error]).toEqual([1, 'NONE']);
  });

  test('reports a range without a copy, does not pass the leadership around, and repairs it later', async () => {
    const fixture = await cluster({ 'log.scrubber.interval.ms': '2000', 'log.scrubber.repair.backoff.ms': '500' });
    const original = firstSegment(fixture, 1);
    for (const id of [1, 2, 3]) fixture.disk(id).flipBits(FIRST, 65, 1);
    await fixture.time.advance(20_000);
    expect([1, 2, 3].flatMap((id) => states(fixture, id))).toEqual(Array(3).fill('unrepairable'));
    expect(fixture.partition.leaderEpoch).toBeLessThanOrEqual(3);
    fixture.disk(3).flipBits(FIRST, 65, 1);
    await fixture.time.advance(3000);
    for (const id of [1, 2, 3]) expect([firstSegment(fixture, id), states(fixture, id)]).toEqual([original, []]);
  });

  test('continues a scan after a restart', async () => {
    const fixture = await cluster({ 'log.scrubber.interval.ms': '30000', 'log.scrubber.io.max.bytes.per.second': '1' });
    // A segment of 69 bytes takes 69 s, so the checkpoint has the first segment only.
    await fixture.time.advance(120_000);
    fixture.kill(3);
    fixture.disk(3).flipBits(FIRST, 65, 1);
    const second = `${DIR}/${'1'.padStart(20, '0')}.log`;
    fixture.disk(3).flipBits(second, 65, 1);
    await fixture.start(3);
    await fixture.time.advance(80_000);
    const quarantined = fixture
      .disk(3)
      .list(DIR)
      .filter((name) => name.endsWith('.quarantined'));
    expect(quarantined.map((name) => parseInt(name, 10))).toEqual([1]);
  });
});

describe('a config change during the wait for the retry of a repair', () => {
  const BACKOFF = 'log.scrubber.repair.backoff.ms';
  const RATE = 'log.scrubber.io.max.bytes.per.second';

  /** Broker 1 has failed to repair its first segment a second ago. A retry would find an intact copy. */
  async function waitingForRetry(config: Record<string, string>): Promise<ScrubberFixture> {
    const fixture = await cluster({ 'log.scrubber.enable': 'false', ...config });
    for (const id of [1, 2, 3]) fixture.disk(id).flipBits(FIRST, 65, 1);
    fixture.fetch(1, 0, { maxWaitMs: 500 });
    await fixture.time.advance(1000);
    for (const id of [2, 3]) fixture.disk(id).flipBits(FIRST, 65, 1);
    expect(states(fixture, 1)).toEqual(['unrepairable']);
    return fixture;
  }

  /** Sets a config of broker 1, and returns the states of its corrupt ranges two seconds later. */
  async function statesAfterSetting(fixture: ScrubberFixture, name: string, value: number): Promise<readonly string[]> {
    fixture.log.append([{ type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '1', name, value: `${value}` }]);
    await fixture.time.advance(2000);
    return states(fixture, 1);
  }

  test('applies a new backoff, and counts the time that has passed', async () => {
    const fixture = await waitingForRetry({ [BACKOFF]: '2000' });
    expect(await statesAfterSetting(fixture, BACKOFF, 3_600_000)).toEqual(['unrepairable']);
    expect(await statesAfterSetting(fixture, BACKOFF, 4000)).toEqual([]);
  });

  test('does not shorten the wait that the reads of the failed attempt require, unless it raises the rate', async () => {
    const fixture = await waitingForRetry({ [BACKOFF]: '100', [RATE]: '1' });
    expect(await statesAfterSetting(fixture, BACKOFF, 200)).toEqual(['unrepairable']);
    expect(await statesAfterSetting(fixture, RATE, 1_000_000)).toEqual([]);
  });
});

describe('a repair on a broker that started without producer snapshots', () => {
  const segment = (base: number, kind: string): string => `${DIR}/${String(base).padStart(20, '0')}.${kind}`;

  /** One batch per segment: an aborted transaction at offsets 0 to 2, a committed one at 3 and 4, an open one at 5. */
  async function transactions(): Promise<ScrubberFixture> {
    const fixture = new ScrubberFixture({ config: { 'log.scrubber.enable': 'false' } });
    await fixture.start(1, 2);
    fixture.createTopic([1, 2], {}, { 'segment.ms': '100' });
    await fixture.time.advance(100);
    await writeInTransaction(fixture, 'aborted', 0);
    await writeInTransaction(fixture, 'aborted', 1);
    await endTransaction(fixture, 'abort');
    await writeInTransaction(fixture, 'committed', 2);
    await endTransaction(fixture, 'commit');
    await writeInTransaction(fixture, 'open', 3);
    for (const value of VALUES) {
      await fixture.produced(1, [value]);
      await fixture.time.advance(1000);
    }
    // The recovery point must be checkpointed, or the start would truncate the log at the corrupt batch.
    await fixture.time.advance(120_000);
    return fixture;
  }

  async function derivedState(fixture: ScrubberFixture, id: number) {
    const replica = replicaOn(fixture, id);
    const { log } = replica;
    return {
      lastStableOffset: replica.readableEnd('committed'),
      aborted: await log.abortedTransactionsAsync(log.logStartOffset, log.logEndOffset),
      producers: [...log.producers()],
    };
  }

  test.each([0, 1, 2, 3, 4, 5])('rebuilds what was derived from the batch at offset %i, for good', async (at) => {
    const fixture = await transactions();
    const expected = await derivedState(fixture, 1);
    expect(expected).toMatchObject({ lastStableOffset: 5, aborted: { value: [{ firstOffset: 0, lastOffset: 2 }] } });
    fixture.kill(2);
    const disk = fixture.disk(2);
    for (const name of disk.list(DIR)) if (name.endsWith('.snapshot')) disk.removeFile(`${DIR}/${name}`);
    if (at === 2) disk.removeFile(segment(2, 'txnindex'));
    disk.flipBits(segment(at, 'log'), 65, 1);
    await fixture.start(2);
    await fixture.time.advance(10_000);
    expect(disk.list(DIR).filter((name) => name.endsWith('.quarantined'))).toHaveLength(1);
    expect(await derivedState(fixture, 2)).toEqual(expected);
    fixture.kill(2, 'power');
    await fixture.start(2);
    await fixture.time.advance(1000);
    expect(await derivedState(fixture, 2)).toEqual(expected);
  });
});

test('the log scrubber rebuilds a transaction index that was deleted before it had a checksum', async () => {
  const fixture = new ScrubberFixture({ config: { 'log.scrubber.interval.ms': '10000' } });
  await fixture.start(1, 2);
  fixture.createTopic([1, 2], {}, { 'segment.ms': '10000' });
  await fixture.time.advance(100);
  await writeInTransaction(fixture, 'aborted', 0);
  await endTransaction(fixture, 'abort');
  await fixture.time.advance(20_000);
  await fixture.produced(1, ['in the next segment']);
  // The recovery point must be checkpointed, or the start would rebuild the index.
  await fixture.time.advance(120_000);
  fixture.kill(2);
  for (const kind of ['.txnindex', '.txncrc']) fixture.disk(2).removeFile(FIRST.replace('.log', kind));
  await fixture.start(2);
  await fixture.time.advance(11_000);
  const { log } = replicaOn(fixture, 2);
  expect(await log.abortedTransactionsAsync(log.logStartOffset, log.logEndOffset)).toMatchObject({
    value: [{ firstOffset: 0, lastOffset: 1 }],
  });
  expect(log.integrity.hasStaleState).toBe(false);
});

test('a fetch does not use a corrupt transaction index, and has it rebuilt at once', async () => {
  const fixture = new ScrubberFixture({ config: { 'log.scrubber.enable': 'false' } });
  await fixture.start(1);
  fixture.createTopic([1]);
  await fixture.time.advance(100);
  await writeInTransaction(fixture, 'aborted', 0);
  await endTransaction(fixture, 'abort');
  await fixture.time.advance(120_000);
  fixture.disk(1).flipBits(FIRST.replace('.log', '.txnindex'), 9, 1);
  const fetched = async () => {
    const response = fixture.fetch(1, 0, { maxWaitMs: 500, isCommitted: true });
    await fixture.time.advance(1000);
    return response.outcome;
  };
  expect(await fetched()).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
  const { producerId } = [...replicaOn(fixture, 1).log.producers()][0]!;
  expect(await fetched()).toMatchObject({ error: 'NONE', abortedTransactions: [{ producerId, firstOffset: 0 }] });
});

test('a broker lists no producers from stale state, whose open transactions may have been committed', async () => {
  const fixture = await cluster({ 'log.scrubber.enable': 'false' });
  const { log } = replicaOn(fixture, 1);
  await fixture.time.resolve(log.integrity.markStateStale(log.logStartOffset), 1000);
  expect(fixture.broker(1).server.context.replicaManager.producers(PARTITION)).toMatchObject({
    error: { code: 'KAFKA_STORAGE_ERROR' },
  });
});
