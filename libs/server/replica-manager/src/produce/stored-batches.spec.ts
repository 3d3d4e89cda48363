import { NO_EPOCH, offset, timestampMs } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import { BATCH_HEADER_BYTES, encodeBatch, replaceRecords } from '@milena/record-batch';
import type { AppendOutcome } from './append-request';
import type { OffsetQueryResult } from '../partition/offset-query';
import { TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const PARTITION = { topic: TOPIC.name, partition: 0 };

/** Produces a gzip batch of three records with one key, whose timestamps are `first`, `first + 1` and `first + 2`. */
async function produceCompressed(fixture: ReplicaFixture, first: number): Promise<string | undefined> {
  const plain = encodeBatch({
    baseOffset: offset(0),
    partitionLeaderEpoch: NO_EPOCH,
    timestamp: timestampMs(first),
    records: [0, 1, 2].map((index) => ({
      key: Buffer.from('key'),
      value: Buffer.alloc(200_000),
      timestamp: timestampMs(first + index),
    })),
  });
  const compressed = await memoryCompressor.compress('gzip', plain.subarray(BATCH_HEADER_BYTES));
  const entries = [{ topicPartition: PARTITION, batches: replaceRecords(plain, 'gzip', compressed) }];
  let outcome: AppendOutcome | undefined;
  const { replicaManager } = fixture.broker(1).server.context;
  replicaManager.append(
    { acks: -1, timeoutMs: 30_000, entries, onWaiting() {}, onWork() {} },
    ([only]) => (outcome = only),
  );
  await fixture.time.runUntil(() => outcome !== undefined, 60_000);
  return outcome?.error;
}

describe.each(['max.decompressed.message.bytes', 'max.message.bytes'])('after %s is lowered', (name) => {
  /** Broker 1 stores three batches that the topic no longer accepts. Broker 2 is down and has none. */
  async function lowered(): Promise<{ fixture: ReplicaFixture; first: number }> {
    const fixture = new ReplicaFixture();
    await fixture.start(1, 2);
    fixture.kill(2);
    fixture.createTopic([1, 2], { isr: [1] }, { 'segment.bytes': String(1 << 20), 'cleanup.policy': 'compact' });
    await fixture.time.advance(100);
    const first = fixture.time.clock.wallMs();
    for (const later of [0, 10, 20]) expect(await produceCompressed(fixture, first + later)).toBe('NONE');
    fixture.log.append([{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: TOPIC.name, name, value: '100' }]);
    await fixture.time.advance(100);
    expect(await produceCompressed(fixture, first + 30)).not.toBe('NONE');
    return { fixture, first };
  }

  test('a new follower copies the stored batches, and both replicas compact them', async () => {
    const { fixture } = await lowered();
    await fixture.start(2);
    await fixture.time.advance(40_000);
    for (const id of [1, 2]) {
      const messages = fixture.broker(id).logger.lines.map(({ message }) => message);
      expect(messages.filter((message) => message.includes('compact'))).toEqual(['log compacted']);
    }
  });

  test('ListOffsets finds a record inside a stored batch by its timestamp', async () => {
    const { fixture, first } = await lowered();
    let found: OffsetQueryResult | undefined;
    fixture
      .broker(1)
      .server.context.replicaManager.listOffsets(
        [{ topicPartition: PARTITION, spec: first + 11, currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted' }],
        ([only]) => (found = only),
      );
    await fixture.time.runUntil(() => found !== undefined, 60_000);
    expect(found).toMatchObject({ offset: 4, timestamp: first + 11 });
  });
});
