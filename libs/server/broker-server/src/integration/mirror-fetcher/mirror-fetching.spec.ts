import { readAtStartup } from '@milena/log-store';
import { fetch, listOffsets, metadata, type ResponseOf } from '@milena/kafka-protocol';
import type { MetadataRecord, MirrorLinkSettings } from '@milena/metadata';
import { errorCode } from '@milena/model';
import { noMeter, type ReadMetric } from '@milena/platform';
import { replicaOn, testUuid, TOPIC, type ClusterFixtureOptions } from '@milena/replica-manager/testing';
import { LINK, MirrorFixture } from '../../testing/mirror-fixture';

type Part = ResponseOf<typeof fetch>['responses'][number]['partitions'][number];

/** Starts a source with `TOPIC` on broker 1 and a mirror cluster with a link, but without the mirror topic. */
async function start(settings: Partial<MirrorLinkSettings> = {}, options: ClusterFixtureOptions = {}) {
  const fixture = new MirrorFixture(options);
  await fixture.source.start(1, 2);
  await fixture.start(1, 2);
  fixture.source.createTopic([1, 2], {}, { 'min.insync.replicas': '1' });
  fixture.createLink(settings);
  await fixture.time.advance(50);
  const { source, time } = fixture;
  return {
    fixture,
    source,
    time,
    /** Writes each value to the source as a batch. */
    async write(...values: readonly string[]) {
      for (const value of values) expect((await source.produced(source.partition.leader, [value])).error).toBe('NONE');
    },
    async mirror(config: Record<string, string> = {}) {
      fixture.createMirror([1, 2], config);
      await time.advance(2_000);
    },
    status: (partition = 0) =>
      fixture
        .broker(fixture.partition.leader)
        .server.mirrorFetchers.describe({ linkId: LINK.id, topicIds: [] })
        .find((each) => each.partition === partition)!,
    state: () => fixture.log.image.mirrorPartition(TOPIC.id, 0),
    /** Changes the partitions in the source's Fetch responses. */
    rewriteParts: (change: (part: Part) => Part) =>
      fixture.rewrite(fetch, (response) => ({
        ...response,
        responses: response.responses.map((topic) => ({ ...topic, partitions: topic.partitions.map(change) })),
      })),
  };
}

type Started = Awaited<ReturnType<typeof start>>;

function logBytes(cluster: Parameters<typeof replicaOn>[0], brokerId: number): string {
  const { log } = replicaOn(cluster, brokerId);
  const read = readAtStartup(
    log.read({ from: log.logStartOffset, upTo: log.logEndOffset, maxBytes: 1 << 20, minOneBatch: true }),
  );
  return read.ok ? read.value.records.toString('hex') : read.error.code;
}

/** Adds partitions 1 and higher to `TOPIC` in both clusters, each with one replica. */
async function addPartitions({ fixture, source, time }: Started, sourceLeaders: readonly number[]): Promise<void> {
  const records = (cluster: Pick<MirrorFixture, 'topicRecords'>, leaders: readonly number[]) =>
    leaders.map((id, index) => ({ ...cluster.topicRecords([id])[1], partitionId: index + 1 }) as MetadataRecord);
  source.log.append(records(source, sourceLeaders));
  fixture.log.append(
    records(
      fixture,
      sourceLeaders.map(() => 1),
    ),
  );
  await time.advance(1_000);
}

/** Copies the batches of the source's partition 0 to another partition. */
function copyTo({ source }: Started, brokerId: number, partition: number): void {
  const batches = Buffer.from(logBytes(source, 1), 'hex');
  const entries = [{ topicPartition: { topic: TOPIC.name, partition }, batches }];
  const request = { acks: 1, timeoutMs: 1_000, entries, onWaiting() {}, onWork() {} } as const;
  source.broker(brokerId).server.context.replicaManager.append(request, () => undefined);
}

/** The source's broker 2 misses `lost`, which the mirror copies, and then wins an unclean election. */
async function loseAtSource({ source, time, write }: Started, lost: readonly string[]): Promise<void> {
  source.kill(2);
  source.controller.fence(2);
  await write(...lost);
  await time.advance(1_000);
  source.kill(1);
  await source.start(2);
  source.changePartition({ leader: 2, isr: [2] });
  await time.advance(50);
}

describe('fetching a mirror partition', () => {
  it('stores the batches of the source unchanged on every replica, across leader changes on both sides', async () => {
    const { fixture, source, time, write, mirror, status } = await start();
    await write('a');
    await mirror();
    for (const leader of [2, 1, 2]) {
      source.changePartition({ leader });
      await time.advance(50);
      await write(`from ${leader}`);
    }
    await time.advance(2_000);
    expect(fixture.partition.leaderEpoch).toBe(3);
    fixture.changePartition({ leader: 2 });
    await write('b');
    await time.advance(2_000);
    expect(await fixture.readable(2)).toEqual(['a', 'from 2', 'from 1', 'from 2', 'b']);
    for (const id of [1, 2]) expect(logBytes(fixture, id)).toBe(logBytes(source, 2));
    expect(status()).toMatchObject({ highWatermark: 5, sourceEndOffset: 5, lagMs: 0, error: '' });
    expect(status().confirmedAgeMs).toBeLessThan(1_100);
  });

  it('fetches nothing while the topic is paused or the ISR is too small, and the lag grows', async () => {
    const { fixture, time, write, mirror, status } = await start();
    await mirror({ 'min.insync.replicas': '2' });
    fixture.changeMirror({ state: 'paused' });
    await time.advance(10);
    await write('a');
    expect(status().lagMs).toBeGreaterThan(0);
    await time.advance(5_000);
    expect(status()).toMatchObject({ logEndOffset: 0, error: '' });
    expect(status().lagMs).toBeGreaterThanOrEqual(5_000);
    fixture.kill(2);
    fixture.changePartition({ isr: [1] });
    fixture.changeMirror({ state: 'mirroring' });
    await time.advance(2_000);
    const error = expect.stringContaining('min.insync.replicas');
    expect(status()).toMatchObject({ logEndOffset: 0, sourceEndOffset: 1, error });
    await fixture.start(2);
    await time.advance(3_000);
    expect(status()).toMatchObject({ highWatermark: 1, lagMs: 0, error: '' });
  });

  it('follows the log start offset while its disk is full, and fetches again after a restart', async () => {
    const { fixture, source, time, write, mirror, status } = await start(
      {},
      { config: { 'log.dir.reserve.bytes': '10000' } },
    );
    await write('a', 'b');
    await mirror();
    fixture.disk(1).setCapacity(fixture.disk(1).usedBytes() + 5_000);
    fixture.broker(1).server.checkFreeSpace();
    await time.advance(1_000);
    await write('c');
    source.deleteRecords(1, 1);
    await time.advance(3_000);
    expect(status()).toMatchObject({ logStartOffset: 1, logEndOffset: 2, error: expect.stringContaining('is full') });
    fixture.disk(1).setCapacity(1e12);
    for (const id of [1, 2]) fixture.kill(id);
    await fixture.start(1, 2);
    await time.advance(3_000);
    expect(status()).toMatchObject({ highWatermark: 3, error: '' });
  });

  it('retains the lag across a leader change while the source is down', async () => {
    const { fixture, source, time, write, mirror, status } = await start();
    await write('a');
    await mirror();
    for (const id of [1, 2]) source.kill(id);
    await time.advance(10_000);
    fixture.changePartition({ leader: 2 });
    await time.advance(500);
    expect(status()).toMatchObject({ sourceEndOffset: -1, error: expect.stringContaining('BROKER_NOT_AVAILABLE') });
    expect(status().lagMs).toBeGreaterThan(10_000);
  });

  it('begins at the start timestamp, and follows the log start offset', async () => {
    const { fixture, source, time, write, mirror, state } = await start();
    await write('old');
    await time.advance(1_000);
    fixture.createLink({ startTimestampMs: time.clock.wallMs() });
    await write('a', 'b');
    await mirror();
    expect(replicaOn(fixture, 2).log).toMatchObject({ logStartOffset: 1, logEndOffset: 3 });
    source.deleteRecords(1, 2);
    await time.advance(2_000);
    expect(replicaOn(fixture, 2).log).toMatchObject({ logStartOffset: 2, logEndOffset: 3 });
    expect(state()).toMatchObject({ missedOffsetCount: 0, lastLossAtMs: -1 });
  });

  it('fetches from offset 0 if no record is older than the start timestamp', async () => {
    const { fixture, time, write, mirror } = await start({ startTimestampMs: 1 });
    await mirror();
    await write('a');
    await time.advance(2_000);
    expect(await fixture.readable(1)).toEqual(['a']);
  });

  it('skips offsets that the source has deleted only after they are counted, unless the log has had no record', async () => {
    const reads: ReadMetric[] = [];
    const total = (name: string, _help: string, read: ReadMetric) =>
      void (name === 'milena_mirror_missed_offsets_total' && reads.push(read));
    const { fixture, source, time, write, mirror, status, state } = await start({}, { meter: { ...noMeter, total } });
    await write('a', 'b');
    source.deleteRecords(1, 1);
    await mirror();
    expect([status().highWatermark, state()?.missedOffsetCount]).toEqual([2, 0]);
    fixture.changeMirror({ state: 'paused' });
    await time.advance(10);
    await write('c', 'd', 'e');
    source.deleteRecords(1, 4);
    fixture.changeMirror({ state: 'mirroring' });
    fixture.controller.isDown = true;
    await time.advance(3_000);
    expect(status()).toMatchObject({ logStartOffset: 1, logEndOffset: 2 });
    fixture.controller.isDown = false;
    await time.advance(10_000);
    expect(status()).toMatchObject({ logStartOffset: 4, highWatermark: 5 });
    expect(state()).toMatchObject({ missedOffsetCount: 2 });
    expect(reads.map((read) => read())).toEqual([2, 0].map((value) => [{ labels: { link: 'prod' }, value }]));
  });

  it.each([
    ['has fewer records', []],
    ['has other records at these offsets', ['x', 'y', 'z']],
  ])('stops and deletes nothing if the source %s after an unclean election', async (_name, later) => {
    const started = await start();
    const { fixture, time, write, mirror, state } = started;
    await write('a');
    await mirror();
    await loseAtSource(started, ['b', 'c']);
    await write(...later);
    await time.advance(5_000);
    expect(state()?.stop).toMatchObject({ reason: 'source-truncated', offset: 1, endOffset: 3 });
    expect(await fixture.readable(1)).toEqual(['a', 'b', 'c']);
  });

  it('follows a truncation if the link has followsTruncation', async () => {
    const started = await start({ followsTruncation: true });
    const { fixture, time, write, mirror, state, status } = started;
    await write('a');
    await mirror();
    await loseAtSource(started, ['b', 'c']);
    await write('x');
    await time.advance(5_000);
    expect(state()).toMatchObject({ stop: undefined, truncatedOffsetCount: 2 });
    expect(status()).toMatchObject({ highWatermark: 2, logEndOffset: 2, error: '' });
    expect(await fixture.readable(1)).toEqual(['a', 'x']);
  });

  it('does not mistake a leader with an older epoch than its records for a truncation', async () => {
    const { fixture, source, time, write, mirror, status, state } = await start();
    source.changePartition({ leader: 2 });
    await time.advance(50);
    await write('a');
    await mirror();
    fixture.rewrite(metadata, (response) => ({
      ...response,
      topics: response.topics.map((topic) => ({
        ...topic,
        partitions: topic.partitions.map((partition) => ({ ...partition, leaderId: 1, leaderEpoch: 0 })),
      })),
    }));
    fixture.changePartition({ leader: 2 });
    await time.advance(2_000);
    expect([status().error, state()]).toEqual([
      expect.stringContaining('the mirror has records of epoch 1'),
      undefined,
    ]);
  });

  it('fetches nothing from another cluster at the same address, and connects again when the settings change', async () => {
    const { fixture, time, write, mirror, status } = await start();
    await mirror();
    fixture.rewrite(metadata, (response) => ({ ...response, clusterId: 'other' }));
    const bootstrapServers = [{ host: 'host2', port: 9092 }];
    fixture.createLink({ connection: { ...LINK.settings.connection, bootstrapServers } });
    await time.advance(10);
    await write('a');
    await time.advance(3_000);
    expect(status()).toMatchObject({ logEndOffset: 0, error: expect.stringContaining('belongs to cluster other') });
  });

  it('confirms the topic id after a fetch by name, as from Kafka 2.8', async () => {
    const { fixture, time, write, mirror, status } = await start();
    fixture.limitVersion(fetch, 12);
    await write('a');
    await mirror();
    fixture.rewrite(metadata, (response) => ({
      ...response,
      topics: response.topics.map((topic) => ({ ...topic, topicId: testUuid(51) })),
    }));
    await write('of a re-created topic');
    await time.advance(1_000);
    expect(status()).toMatchObject({ logEndOffset: 1, error: expect.stringContaining('INCONSISTENT_TOPIC_ID') });
  });

  const patched = (part: Part, at: number, value: number): Part => {
    const records = Buffer.from(part.records ?? []);
    if (records.length > 0) records.writeUInt8(value, at);
    return { ...part, records };
  };
  it.each<[string, (part: Part) => Part, string]>([
    ['a wrong CRC', (part) => patched(part, 65, 0xff), 'CRC'],
    ['a batch beyond the high watermark', (part) => patched(part, 5, 1), 'beyond its high watermark'],
    ["an epoch above the leader's", (part) => patched(part, 12, 0x70), 'its leader epoch'],
    ['a log start above the fetch offset', (part) => ({ ...part, logStartOffset: 2 }), 'log start offset 2'],
    ['a huge high watermark', (part) => ({ ...part, highWatermark: Number.MAX_SAFE_INTEGER }), 'high watermark'],
    ['another partition', (part) => ({ ...part, partitionIndex: 7 }), 'lacks events-0'],
    ['a redirect to a follower', (part) => ({ ...part, records: null, preferredReadReplica: 2 }), 'redirects'],
    ['a false divergence', (part) => ({ ...part, divergingEpoch: { epoch: 5, endOffset: 0 } }), 'no divergence'],
    ['a false range error', (part) => ({ ...part, errorCode: errorCode('OFFSET_OUT_OF_RANGE') }), 'although it has'],
  ])('changes nothing after %s, and retries', async (_name, change, error) => {
    const { fixture, time, write, mirror, status, state, rewriteParts } = await start();
    await write('a');
    await mirror();
    rewriteParts(change);
    await write('b');
    fixture.changePartition({ leader: 2 });
    await time.advance(3_000);
    expect(status()).toMatchObject({ logStartOffset: 0, logEndOffset: 1, error: expect.stringContaining(error) });
    fixture.rewrite(fetch, undefined);
    await time.advance(3_000);
    expect([status().highWatermark, status().error, state()]).toEqual([2, '', undefined]);
  });

  it('does not restart its log at an offset that it cannot count from', async () => {
    const { fixture, mirror, status } = await start({ startTimestampMs: 1 });
    const partitions = [{ partitionIndex: 0, errorCode: 0, offset: Number.MAX_SAFE_INTEGER }];
    fixture.rewrite(listOffsets, () => ({ topics: [{ name: TOPIC.name, partitions }] }));
    await mirror();
    expect(status()).toMatchObject({ logEndOffset: 0, error: expect.stringContaining('invalid offsets') });
  });

  it('stops at a batch of an old message format', async () => {
    const { write, mirror, state, rewriteParts } = await start();
    await write('a');
    rewriteParts((part) => patched(part, 16, 1));
    await mirror();
    expect(state()?.stop).toMatchObject({ reason: 'invalid-batch', offset: 0 });
  });

  it('does not confirm the log while the source throttles it, and waits as long as the source requests', async () => {
    const { fixture, time, mirror, status } = await start();
    await mirror();
    fixture.rewrite(fetch, (response) => ({ ...response, responses: [], throttleTimeMs: 2_000 }));
    fixture.requests.length = 0;
    await time.advance(6_000);
    expect(fixture.requests.filter(({ apiKey }) => apiKey === fetch.key)).toHaveLength(2);
    expect(status().confirmedAgeMs).toBeGreaterThan(6_000);
  });

  it('stays below the rate limit, also with batches that are larger than every fetch limit', async () => {
    const config = { 'mirror.fetch.max.bytes': '1024' };
    const { time, write, mirror, status } = await start({ rateLimitBytesPerSecond: 2_000 }, { config });
    await write(...Array.from({ length: 10 }, () => 'x'.repeat(1_930)));
    await mirror();
    await time.advance(2_900);
    expect(status().logEndOffset).toBe(5);
    await time.advance(5_000);
    expect(status().logEndOffset).toBe(10);
  });

  it('lets neither a hung source broker nor a missing partition delay the others', async () => {
    const started = await start();
    const { fixture, time, write, mirror, status } = started;
    await mirror();
    await addPartitions(started, [2]);
    fixture.log.append([{ ...fixture.topicRecords([1])[1], partitionId: 2 } as MetadataRecord]);
    fixture.hung.add(2);
    await time.advance(2_000);
    await write('a');
    await time.advance(100);
    expect(status().highWatermark).toBe(1);
    expect(status(2).error).toContain('the source has no partition events-2');
  });

  it.each([
    ['with', '1000'],
    ['without', '0'],
  ])('serves the partitions in turn %s a fetch session', async (_name, slots) => {
    const config = { 'mirror.fetch.max.bytes': '1024', 'max.incremental.fetch.session.cache.slots': slots };
    const started = await start({}, { config });
    const { fixture, time, write, mirror, status } = started;
    await write('x'.repeat(2_000));
    await mirror();
    await addPartitions(started, [1, 1, 1]);
    fixture.delayMs = 50;
    for (const partition of [1, 2, 3]) for (let count = 0; count < 10; count += 1) copyTo(started, 1, partition);
    await time.advance(1_600);
    const ends = [1, 2, 3].map((partition) => status(partition).logEndOffset);
    expect(Math.min(...ends)).toBeGreaterThanOrEqual(4);
    expect(Math.max(...ends)).toBeLessThanOrEqual(6);
  });

  it('lists no idle partition in its requests, and continues after the source has lost the session', async () => {
    const started = await start();
    const { fixture, time, write, mirror, status } = started;
    await mirror();
    await addPartitions(started, Array(20).fill(1));
    await time.advance(1_000);
    expect(fixture.requests.findLast(({ apiKey }) => apiKey === fetch.key)?.bytes).toBeLessThan(60);
    fixture.rewrite(fetch, (response) => {
      fixture.rewrite(fetch, undefined);
      return { ...response, sessionId: response.sessionId ^ 1 };
    });
    await time.advance(600);
    await write('a');
    await time.advance(100);
    expect(status()).toMatchObject({ highWatermark: 1, error: '' });
  });
});
