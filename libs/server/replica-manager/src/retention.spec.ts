import { NO_EPOCH } from '@milena/model';
import { TOPIC } from './testing/cluster-fixture';
import { ReplicaFixture } from './testing/replica-fixture';

const SEGMENT_BYTES = 1 << 20;
/** A value of which ten fill a segment. */
const VALUE = 'x'.repeat(100_000);
const RETAINED = String(2.5 * SEGMENT_BYTES);
const CHECK_MS = 5_000;
const PARTITION = { topic: TOPIC.name, partition: 0 };
const RETENTION_MS = 40_000;

/** Starts two brokers that replicate one topic with small segments, led by broker 1. */
async function twoReplicas(config: Record<string, string>): Promise<ReplicaFixture> {
  const fixture = new ReplicaFixture({ config: { 'log.retention.check.interval.ms': String(CHECK_MS) } });
  await fixture.start(1, 2);
  fixture.createTopic([1, 2], {}, { 'segment.bytes': String(SEGMENT_BYTES), ...config });
  await fixture.time.advance(100);
  return fixture;
}

async function produce(fixture: ReplicaFixture, count: number): Promise<void> {
  for (let index = 0; index < count; index += 1) await fixture.produced(1, [VALUE]);
}

function setRetentionBytes(fixture: ReplicaFixture, value?: string): void {
  const key = { resourceType: 'TOPIC', resourceName: TOPIC.name, name: 'retention.bytes' } as const;
  fixture.log.append([{ type: 'ConfigRecord', ...key, ...(value === undefined ? {} : { value }) }]);
}

function earliest(fixture: ReplicaFixture, id: number): number | undefined {
  const query = { topicPartition: PARTITION, currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted' } as const;
  let offset: number | undefined;
  const { replicaManager } = fixture.broker(id).server.context;
  replicaManager.listOffsets([{ ...query, spec: 'earliest' }], ([response]) => void (offset = response?.offset));
  return offset;
}

describe('retention', () => {
  test('by size deletes the oldest segments at the next check, and clients see the new log start offset', async () => {
    const fixture = await twoReplicas({ 'retention.bytes': RETAINED });
    await produce(fixture, 40);
    expect(earliest(fixture, 1)).toBe(0);
    await fixture.time.advance(CHECK_MS);
    const start = earliest(fixture, 1) ?? -1;
    expect(start).toBe(10);
    const before = fixture.fetch(1, start - 1);
    const at = fixture.fetch(1, start);
    await fixture.time.advance(1);
    expect(before.outcome).toMatchObject({ error: 'OFFSET_OUT_OF_RANGE' });
    expect(at.outcome).toMatchObject({ error: 'NONE', logStartOffset: start });
    expect(at.outcome?.records.length).toBeGreaterThan(0);
  });

  test('by time deletes expired segments, eventually all of an idle topic, without reusing an offset', async () => {
    const fixture = await twoReplicas({ 'retention.ms': String(RETENTION_MS) });
    await produce(fixture, 20);
    await fixture.time.advance(RETENTION_MS / 2);
    await produce(fixture, 20);
    await fixture.time.advance(RETENTION_MS / 2 + 2 * CHECK_MS);
    expect(earliest(fixture, 1)).toBe(20);
    await fixture.time.advance(RETENTION_MS);
    expect(earliest(fixture, 1)).toBe(40);
    expect(await fixture.produced(1, ['next'])).toMatchObject({ error: 'NONE', baseOffset: 40, logStartOffset: 40 });
  });

  test('applies a changed topic configuration at the next check', async () => {
    const fixture = await twoReplicas({});
    await produce(fixture, 40);
    await fixture.time.advance(2 * CHECK_MS);
    expect(earliest(fixture, 1)).toBe(0);
    setRetentionBytes(fixture, RETAINED);
    await fixture.time.advance(CHECK_MS);
    const start = earliest(fixture, 1);
    expect(start).toBe(10);
    setRetentionBytes(fixture);
    await produce(fixture, 40);
    await fixture.time.advance(2 * CHECK_MS);
    expect(earliest(fixture, 1)).toBe(start);
  });

  test('does not apply to a compacted topic', async () => {
    const fixture = await twoReplicas({ 'retention.ms': '1', 'retention.bytes': '0', 'cleanup.policy': 'compact' });
    await produce(fixture, 20);
    await fixture.time.advance(RETENTION_MS);
    expect(earliest(fixture, 1)).toBe(0);
  });

  test('never deletes uncommitted records', async () => {
    const fixture = await twoReplicas({ 'retention.bytes': '0', 'min.insync.replicas': '2' });
    await produce(fixture, 5);
    fixture.network.block('host2', 'host1');
    for (let index = 0; index < 30; index += 1) fixture.produce(1, [VALUE], { acks: 1 });
    await fixture.time.advance(2 * CHECK_MS);
    expect(earliest(fixture, 1)).toBeLessThanOrEqual(5);
  });
});

describe("a follower's log start offset", () => {
  test("tracks the leader's while the follower keeps up", async () => {
    const fixture = await twoReplicas({});
    await produce(fixture, 40);
    // Hide the retention config from the follower, so that it deletes nothing on its own.
    fixture.log.hold(2, true);
    setRetentionBytes(fixture, RETAINED);
    await fixture.time.advance(CHECK_MS + 1000);
    const start = earliest(fixture, 1);
    expect(start).toBe(10);
    fixture.changePartition({ leader: 2 });
    fixture.log.hold(2, false);
    await fixture.time.advance(100);
    expect(earliest(fixture, 2)).toBe(start);
  });

  test("is reset to the leader's when the follower returns after the records that it needs were deleted", async () => {
    const fixture = await twoReplicas({ 'retention.bytes': RETAINED });
    await produce(fixture, 5);
    fixture.kill(2);
    fixture.changePartition({ isr: [1] });
    await fixture.time.advance(100);
    await produce(fixture, 60);
    await fixture.time.advance(CHECK_MS);
    const start = earliest(fixture, 1);
    expect(start).toBe(30);
    await fixture.start(2);
    await fixture.time.advance(5000);
    fixture.changePartition({ isr: [1, 2], leader: 2 });
    await fixture.time.advance(100);
    expect(earliest(fixture, 2)).toBe(start);
    expect(fixture.latest(2)?.offset).toBe(65);
  });
});
