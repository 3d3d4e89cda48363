import { INITIAL_MIRROR_PARTITION } from '@milena/metadata';
import { NO_OFFSET, offset } from '@milena/model';
import { replicaOn, TOPIC, writeInTransaction } from '@milena/replica-manager/testing';
import { MirrorFixture } from '../../testing/mirror-fixture';

const PARTITION = { topicId: TOPIC.id, partitionId: 0 };

/** Mirrors a record and an open transaction, and two more records while the follower is cut off. Then fails over. */
async function failedOver() {
  const fixture = new MirrorFixture();
  const { source, time, log, network } = fixture;
  await source.start(1);
  await fixture.start(1, 2);
  source.createTopic([1]);
  fixture.createLink();
  await time.advance(50);
  await source.produced(1, ['a']);
  await writeInTransaction(source, 'k', 0);
  fixture.createMirror([1, 2], { 'min.insync.replicas': '1' });
  await time.advance(2_000);
  network.block('host1', 'host2');
  network.block('host2', 'host1');
  await source.produced(1, ['b', 'c']);
  await time.advance(1_000);
  const cutover = { mirrorEndOffset: NO_OFFSET, sourceEndOffset: offset(4), mirrorStableOffset: NO_OFFSET };
  log.append([
    { type: 'MirrorTopicRecord', ...log.image.mirrorTopic(TOPIC.id)!, state: 'failed-over', firstWritableEpoch: 5 },
    { type: 'PartitionChangeRecord', ...PARTITION, leaderEpoch: 5 },
    { type: 'MirrorPartitionRecord', ...PARTITION, ...INITIAL_MIRROR_PARTITION, cutover },
  ]);
  await time.advance(2_000);
  expect(log.image.mirrorPartition(TOPIC.id, 0)?.cutover).toEqual(cutover);
  return fixture;
}

it.each([0, 1])('a new leader does not go back behind a restart of the log, which had %i records', async (count) => {
  const fixture = new MirrorFixture();
  const { source, time, network } = fixture;
  await source.start(1);
  await fixture.start(1, 2);
  source.createTopic([1]);
  fixture.createLink();
  await time.advance(50);
  if (count > 0) await source.produced(1, ['a']);
  fixture.createMirror([1, 2], { 'min.insync.replicas': '1' });
  await time.advance(2_000);
  fixture.changeMirror({ state: 'paused' });
  network.block('host1', 'host2');
  network.block('host2', 'host1');
  await time.advance(1_000);
  await source.produced(1, ['b', 'c', 'd']);
  source.deleteRecords(1, count + 3);
  fixture.changeMirror({ state: 'mirroring' });
  await time.advance(2_000);
  expect(fixture.latest(1)?.offset).toBe(count + 3);
  source.kill(1);
  fixture.changePartition({ leader: 2, isr: [2] });
  await time.advance(1_000);
  expect(fixture.latest(2)?.offset).toBe(count + 3);
  expect(fixture.log.image.mirrorPartition(TOPIC.id, 0)?.missedOffsetCount).toBe(count * 3);
});

it.each([
  ['the leader, once its records are committed', 1, 4],
  ['a new leader that has fewer records', 2, 2],
])('the cutover of a failover is reported by %s', async (_name, leader, mirrorEndOffset) => {
  const fixture = await failedOver();
  fixture.changePartition({ leader, isr: [leader] });
  await fixture.time.advance(100);
  expect((await fixture.produced(leader, ['local'])).error).toBe('NONE');
  await fixture.time.advance(2_000);
  const { cutover } = fixture.log.image.mirrorPartition(TOPIC.id, 0)!;
  expect(cutover).toEqual({ mirrorEndOffset, sourceEndOffset: 4, mirrorStableOffset: 1 });
});

it('the cutover is not reported from a log whose transactions are unknown', async () => {
  const fixture = await failedOver();
  const { integrity } = replicaOn(fixture, 1).log;
  const stableOffset = () => fixture.log.image.mirrorPartition(TOPIC.id, 0)?.cutover?.mirrorStableOffset;
  await fixture.time.resolve(integrity.markStateStale(offset(0)));
  fixture.changePartition({ leader: 1, isr: [1] });
  await fixture.time.advance(2_000);
  expect([integrity.hasStaleState, stableOffset()]).toEqual([true, NO_OFFSET]);
  const request = { isCompacted: false, highWatermark: offset(4), pause: () => Promise.resolve(true) };
  await fixture.time.resolve(integrity.rebuildDerivedState(request));
  await fixture.time.advance(2_000);
  expect(stableOffset()).toBe(1);
});
