import type { MetadataRecord } from '@milena/metadata';
import { NO_EPOCH, ZERO_OFFSET, type Uuid } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import { testUuid } from './testing/cluster-fixture';
import { ReplicaFixture } from './testing/replica-fixture';

const COUNT = 500;

function topicRecords(
  fixture: ReplicaFixture,
  topicId: Uuid,
  replicas = [1],
  isr = replicas,
): readonly MetadataRecord[] {
  const partition = (partitionId: number): MetadataRecord => ({
    type: 'PartitionRecord',
    topicId,
    partitionId,
    replicas,
    isr,
    addingReplicas: [],
    removingReplicas: [],
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    leaderRecoveryState: 'RECOVERED',
    directories: fixture.partitionDirectories(replicas),
  });
  return [{ type: 'TopicRecord', name: 'large', topicId }, ...Array.from({ length: COUNT }, (_, id) => partition(id))];
}

async function setUp() {
  const fixture = new ReplicaFixture();
  await fixture.start(1);
  const { context } = fixture.broker(1).server;
  const hosted = (): number => context.replicaLogs.list(undefined, Infinity).length;
  fixture.log.append(topicRecords(fixture, testUuid(60)));
  return { fixture, context, hosted };
}

it('creates the logs of a large topic in steps, and ends a wait for the topic only after the last', async () => {
  const { fixture, context, hosted } = await setUp();
  await fixture.time.runUntil(() => hosted() > 0, 1_000);
  expect(hosted()).toBeLessThan(COUNT / 2);
  const applied = context.waitForMetadata(fixture.log.image.provenance.offset, 1_000).then(hosted);
  expect(await fixture.time.resolve(applied)).toBe(COUNT);
});

it('deletes the logs of a large topic in steps, before it creates those of its successor', async () => {
  const { fixture, hosted } = await setUp();
  await fixture.time.advance(100);
  const removals = () =>
    fixture.broker(1).logger.lines.filter(({ message }) => message.startsWith('removing partition'));
  fixture.log.append([{ type: 'RemoveTopicRecord', topicId: testUuid(60) }, ...topicRecords(fixture, testUuid(61))]);
  await fixture.time.runUntil(() => removals().length > 0, 1_000);
  expect(removals().length).toBeLessThan(COUNT / 2);
  expect(hosted()).toBe(0);
  await fixture.time.advance(100);
  expect(hosted()).toBe(COUNT);
  expect(removals().map(({ facts }) => facts?.['how'])).toEqual(Array.from({ length: COUNT }, () => 'delete'));
});

it('deletes the remaining logs of a large topic if the broker stops between two steps', async () => {
  const { fixture, hosted } = await setUp();
  await fixture.time.advance(100);
  fixture.log.append([{ type: 'RemoveTopicRecord', topicId: testUuid(60) }]);
  await fixture.time.runUntil(() => hosted() === 0, 1_000);
  await fixture.time.resolve(fixture.broker(1).server.stop());
  const names = fixture.disk(1).list('/data');
  expect(names.filter((name) => /^large-\d+$/.test(name))).toEqual([]);
  expect(fixture.broker(1).fatal).toEqual([]);
});

it('replicates a write to many partitions in several fetch responses', async () => {
  const fixture = new ReplicaFixture();
  await fixture.start(1, 2);
  fixture.log.append(topicRecords(fixture, testUuid(60), [1, 2]));
  await fixture.time.advance(1_000);
  const timestamp = fixture.time.clock.wallMs();
  const records = [{ value: Buffer.from('a') }];
  const entries = Array.from({ length: COUNT }, (_, partition) => ({
    topicPartition: { topic: 'large', partition },
    batches: encodeBatch({ baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, timestamp, records }),
  }));
  let errors: readonly string[] = [];
  fixture
    .broker(1)
    .server.context.replicaManager.append(
      { acks: -1, timeoutMs: 100, entries, onWaiting() {}, onWork() {} },
      (outcomes) => (errors = outcomes.map(({ error }) => error)),
    );
  const { replicaLogs } = fixture.broker(2).server.context;
  const replicated = () => replicaLogs.list(undefined, Infinity).filter(({ logEndOffset }) => logEndOffset > 0).length;
  await fixture.time.runUntil(() => replicated() > 0, 100);
  expect(replicated()).toBeLessThan(COUNT);
  await fixture.time.advance(100);
  expect(errors).toEqual(entries.map(() => 'NONE'));
});
