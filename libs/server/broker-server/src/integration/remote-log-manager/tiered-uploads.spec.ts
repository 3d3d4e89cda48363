import { materializeBytes } from '@milena/bytes';
import { createRecordingTracer } from '@milena/platform/testing';
import { endTransaction, replicaOn, TOPIC, writeInTransaction } from '@milena/replica-manager/testing';
import { STORE_URL, TASK_INTERVAL_MS, TieredFixture } from '../../testing/tiered-fixture';

const SETTLE_MS = 20_000;
const numbered = (count: number): string[] => Array.from({ length: count }, (_, index) => `value-${index}`);
const localStart = (tiered: TieredFixture, id = 1): number => replicaOn(tiered, id).log.localLogStartOffset;

describe('the leader of a tiered partition', () => {
  it('uploads closed segments as they are, and then every replica deletes them', async () => {
    const tiered = await new TieredFixture().startWithTopic([1, 2], { 'local.retention.ms': '1' });
    await tiered.produced(1, ['a', 'b']);
    const { records } = await tiered.fetched(1, 0);
    replicaOn(tiered, 1).log.roll();
    await tiered.time.advance(3 * TASK_INTERVAL_MS);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 0, endOffset: 2, segmentCount: 1, lastEpoch: 0 });
    const [key] = tiered.topicKeys('log');
    expect(tiered.objectService.objects.get(`${STORE_URL}/${key}`)).toEqual(records);
    expect([localStart(tiered, 1), localStart(tiered, 2)]).toEqual([2, 2]);
    expect(tiered.status).toMatchObject({ reason: 'active-segment', copyLagBytes: 0, lastError: undefined });
  });

  it('uploads a backlog without waiting for the task interval, across pages, and leaves no garbage', async () => {
    const config = { 'remote.log.manager.task.interval.ms': '5000' };
    const tiered = new TieredFixture({ config, limits: { remoteSegmentsPerPage: 4 } });
    await tiered.startWithTopic([1]);
    await tiered.writeSegments(...numbered(10));
    await tiered.produced(1, ['in the active segment']);
    await tiered.time.advance(1_000);
    expect(tiered.remoteLog).toMatchObject({ endOffset: 10, segmentCount: 10 });
    expect(tiered.status?.reason).toBe('within-local-retention');
    expect(tiered.topicKeys('page')).toHaveLength(2);
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it('uploads a quiet partition after remote.upload.interval.ms', async () => {
    const tiered = await new TieredFixture().startWithTopic([1], { 'remote.upload.interval.ms': '5000' });
    await tiered.produced(1, ['only']);
    await tiered.time.advance(4_000);
    expect([tiered.remoteLog, tiered.topicKeys()]).toEqual([undefined, []]);
    await tiered.time.advance(3_000);
    expect(tiered.remoteLog?.endOffset).toBe(1);
  });

  it('lets followers free their disks although a slow producer never fills a segment', async () => {
    const config = { 'remote.upload.interval.ms': '2000', 'local.retention.ms': '3000' };
    const tiered = await new TieredFixture().startWithTopic([1, 2], config);
    for (const value of numbered(20)) {
      await tiered.produced(1, [value]);
      await tiered.time.advance(1_000);
    }
    expect(Math.min(localStart(tiered, 1), localStart(tiered, 2))).toBeGreaterThan(10);
  });

  it('reports an open transaction and since when, and uploads once it has ended', async () => {
    const tiered = await new TieredFixture().startWithTopic([1]);
    await writeInTransaction(tiered, 'k', 0);
    replicaOn(tiered, 1).log.roll();
    await tiered.time.advance(5_000);
    expect(tiered.status).toMatchObject({ reason: 'open-transaction', copyLagSegments: 1, state: undefined });
    expect(tiered.status?.waitingSinceMs).toBeLessThanOrEqual(tiered.time.clock.wallMs() - 4_000);
    await endTransaction(tiered, 'abort');
    expect(tiered.status).toMatchObject({ state: { endOffset: 1 }, waitingSinceMs: undefined });
  });

  it('continues at the remote end after a change of leader, so segments never overlap (KAFKA-16890, KAFKA-16511, KAFKA-15168)', async () => {
    const tiered = await new TieredFixture().startWithTopic([1, 2]);
    await tiered.writeSegments('a');
    await tiered.time.advance(2 * TASK_INTERVAL_MS);
    const oneBatch = tiered.remoteLog?.sizeBytes ?? 0;
    await tiered.produced(1, ['b']);
    // The new leader has not rolled at offset 1, so the remote end lies inside its segment.
    tiered.changePartition({ leader: 2 });
    await tiered.time.advance(TASK_INTERVAL_MS);
    await tiered.writeSegments('c');
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.remoteLog).toMatchObject({ endOffset: 3, segmentCount: 2, sizeBytes: 3 * oneBatch, lastEpoch: 1 });
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it.each(['log', 'index', 'manifest'])('commits nothing if the store corrupts the .%s object', async (kind) => {
    const tiered = await new TieredFixture().startWithTopic([1], { 'local.retention.ms': '1' });
    const { objects } = tiered.objectService;
    const set = objects.set.bind(objects);
    objects.set = (url, bytes) => set(url, url.endsWith(kind) ? Buffer.from(bytes).fill(7, 12, 13) : bytes);
    await tiered.writeSegments('a');
    await tiered.time.advance(5_000);
    expect([tiered.remoteLog?.endOffset, localStart(tiered)]).toEqual([0, 0]);
    expect(tiered.status).toMatchObject({
      reason: 'remote-corruption',
      lastError: { message: expect.stringContaining(kind) },
    });
    objects.set = set;
    await tiered.time.advance(SETTLE_MS);
    expect(localStart(tiered)).toBe(1);
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it('retries an upload that neither ends nor fails (Aiven 820)', async () => {
    const tiered = await new TieredFixture().startWithTopic([1]);
    tiered.objectService.inject({ operation: 'put', keyIncludes: '.log', fault: 'hang', times: 1 });
    await tiered.writeSegments('a');
    await tiered.time.advance(10_000);
    expect(tiered.status?.reason).toBe('uploading');
    await tiered.time.advance(25_000);
    expect(tiered.remoteLog?.endOffset).toBe(1);
  });

  it('retains the objects of a commit whose response was lost', async () => {
    const tiered = await new TieredFixture().startWithTopic([1]);
    tiered.controller.losesCommits = 'responses';
    await tiered.writeSegments('a', 'b');
    await tiered.time.advance(60_000);
    expect(tiered.remoteLog).toMatchObject({ endOffset: 2, version: 3 });
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it('repeats only the commit while the controller is unreachable, and sweeps nothing that it refers to', async () => {
    const tiered = await new TieredFixture().startWithTopic([1]);
    await tiered.writeSegments('a');
    await tiered.time.advance(2 * TASK_INTERVAL_MS);
    tiered.controller.losesCommits = 'requests';
    await tiered.writeSegments('b');
    await tiered.time.advance(40_000);
    expect(tiered.status?.reason).toBe('controller-unavailable');
    const written = tiered.topicKeys('log');
    tiered.controller.losesCommits = undefined;
    await tiered.time.advance(SETTLE_MS);
    expect([tiered.remoteLog?.endOffset, tiered.topicKeys('log')]).toEqual([2, written]);
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it.each([
    ['denied', 'store-denied'],
    ['throttled', 'store-throttled'],
    ['unavailable', 'store-unreachable'],
  ] as const)('reports a growing lag while uploads are %s, and logs that once (KAFKA-19530)', async (fault, reason) => {
    const tiered = await new TieredFixture().startWithTopic([1]);
    tiered.objectService.inject({ operation: 'put', fault });
    await tiered.writeSegments('a');
    await tiered.time.advance(5_000);
    expect(tiered.status).toMatchObject({ reason, copyLagSegments: 1 });
    await tiered.writeSegments('b');
    await tiered.time.advance(5_000);
    expect(tiered.status).toMatchObject({ reason, copyLagSegments: 2 });
    expect(`store-${tiered.manager(1).storeStatus().state}`).toBe(reason);
    // Each task interval also has one heartbeat.
    expect(tiered.objectService.requests.put).toBeLessThan(25 + 10_000 / TASK_INTERVAL_MS);
    expect(tiered.broker(1).logger.lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
    tiered.objectService.clearFaults();
    await tiered.time.advance(3 * TASK_INTERVAL_MS);
    expect(tiered.status).toMatchObject({ copyLagSegments: 0, lastError: undefined });
    expect(tiered.manager(1).storeStatus().state).toBe('available');
  });

  it('sends a failing store few requests however many partitions wait, and then uploads them all', async () => {
    const config = { 'remote.log.manager.copier.thread.pool.size': '2' };
    const tiered = await new TieredFixture({ config }).startWithTopic([1], { 'remote.upload.interval.ms': '1' });
    const others = Array.from({ length: 40 }, (_, index) => index + 1);
    const partition = { ...tiered.partition, type: 'PartitionRecord', topicId: TOPIC.id } as const;
    tiered.log.append(others.map((partitionId) => ({ ...partition, partitionId })));
    await tiered.time.advance(100);
    await tiered.produced(1, ['a']);
    const batches = materializeBytes((await tiered.fetched(1, 0)).records);
    const entries = others.map((index) => ({ topicPartition: { topic: TOPIC.name, partition: index }, batches }));
    const request = { acks: 1, timeoutMs: 1_000, entries, onWaiting() {}, onWork() {}, trace: undefined } as const;
    tiered.broker(1).server.context.replicaManager.append(request, () => {});
    tiered.objectService.inject({ operation: 'put', fault: 'throttled' });
    await tiered.time.advance(5_000);
    expect(tiered.objectService.requests.put).toBeLessThan(20 + 5_000 / TASK_INTERVAL_MS);
    const reasons = tiered
      .manager(1)
      .partitionStatuses()
      .map(({ reason }) => reason);
    expect(reasons).toEqual(Array(41).fill('store-throttled'));
    tiered.objectService.clearFaults();
    await tiered.time.advance(2_000);
    expect(tiered.topicKeys('manifest')).toHaveLength(41);
  });

  it('uploads no faster than remote.log.manager.copy.max.bytes.per.second', async () => {
    const config = { 'remote.log.manager.copy.max.bytes.per.second': '1000' };
    const tiered = await new TieredFixture({ config }).startWithTopic([1]);
    await tiered.writeSegments('x'.repeat(10_000));
    await tiered.time.advance(9_000);
    expect(tiered.status).toMatchObject({ reason: 'rate-limited', state: { endOffset: 0 } });
    await tiered.time.advance(4_000);
    expect(tiered.remoteLog?.endOffset).toBe(1);
  });

  it('spreads a large upload over time, unless a commit waits for it', async () => {
    const config = { 'remote.log.manager.task.interval.ms': '30000' };
    const tiered = await new TieredFixture({ config }).startWithTopic([1]);
    const uploadMs = async (meanwhile: () => void): Promise<number> => {
      const end = (tiered.remoteLog?.endOffset ?? 0) + 2;
      await tiered.produced(1, ['x'.repeat(1_000_000)]);
      await tiered.writeSegments('x'.repeat(1_000_000));
      tiered.manager(1).onDue(replicaOn(tiered, 1));
      const startMs = tiered.time.nowMs();
      await tiered.time.advance(50);
      meanwhile();
      await tiered.time.runUntil(() => tiered.remoteLog?.endOffset === end);
      return tiered.time.nowMs() - startMs;
    };
    // Two megabytes are sent and read back at 4 MiB per second.
    expect(Math.round((await uploadMs(() => {})) / 100)).toBe(10);
    expect(await uploadMs(() => tiered.deleteRecords(1, 1))).toBeLessThan(300);
  });

  it('records one trace per upload', async () => {
    const tracer = createRecordingTracer();
    const tiered = await new TieredFixture({ tracerOf: () => tracer }).startWithTopic([1]);
    await tiered.writeSegments('a', 'b');
    await tiered.time.advance(2 * TASK_INTERVAL_MS);
    const uploads = tracer.spans.filter(({ name }) => name === 'upload segment');
    expect(uploads.map(({ attributes }) => attributes['milena.remote.end_offset'])).toEqual([1, 2]);
  });
});
