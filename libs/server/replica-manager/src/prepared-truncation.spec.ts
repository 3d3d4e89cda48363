import { MirroredTopic, sourceBatch, sourceMarker } from './testing/mirrored-topic';
import { ReplicaFixture } from './testing/replica-fixture';
import { replicaOn } from './testing/transactional-writes';

/** A write buffer that cannot hold one of the large records. */
const OPTIONS = { executor: 'thread' as const, config: { 'log.dir.write.buffer.bytes': '4096' } };
const LARGE = 10_000;

describe('a truncation that must read from a stalled disk', () => {
  it('holds back a follower until the disk recovers, without a warning or a backoff', async () => {
    const cluster = new ReplicaFixture(OPTIONS);
    await cluster.start(1, 2);
    cluster.createTopic([1, 2]);
    await cluster.time.advance(100);
    for (const sequence of [0, 1, 2]) await cluster.produced(1, ['.'.repeat(LARGE)], { producer: { id: 7, sequence } });
    cluster.kill(2);
    await cluster.produced(1, ['lost'], { acks: 1 });
    const { log, directory } = replicaOn(cluster, 1);
    cluster.changePartition({ leader: 2, isr: [2] });
    cluster.disk(1).stall();
    await cluster.start(2);
    await cluster.time.advance(3_000);
    const { logger } = cluster.broker(1);
    const linesBefore = logger.lines.length;
    expect(log.logEndOffset).toBe(4);
    cluster.disk(1).unstall();
    await cluster.time.advance(50);
    expect([log.logEndOffset, directory.logs.queue.blockingReads]).toEqual([3, 0]);
    expect(logger.lines.slice(linesBefore).filter(({ level }) => level === 'warn')).toEqual([]);
  });

  it('delays the election of the leader of a mirror until the disk recovers', async () => {
    const topic = await MirroredTopic.on([1], OPTIONS);
    await topic.copy(sourceBatch(0, 1, { producer: 'transactional', padding: LARGE }));
    await topic.copy(sourceMarker(1, 1), sourceBatch(2, 1, { padding: LARGE }));
    await topic.copy(sourceBatch(3, 1, { padding: LARGE }));
    const replica = replicaOn(topic, 1);
    topic.disk(1).stall();
    await topic.truncate(1);
    await topic.time.advance(3_000);
    expect([replica.role, replica.log.logEndOffset]).toEqual(['follower', 4]);
    topic.disk(1).unstall();
    await topic.time.advance(20);
    expect(topic.mirror).toMatchObject({ logEndOffset: 1, lastStableOffset: 0 });
    expect(replica.directory.logs.queue.blockingReads).toBe(0);
  });
});
