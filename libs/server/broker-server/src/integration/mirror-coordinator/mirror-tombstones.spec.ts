import { describeConfigs, fetch } from '@milena/kafka-protocol';
import { errorCode, NO_EPOCH, timestampMs, ZERO_OFFSET } from '@milena/model';
import { batchesOf, encodeBatch } from '@milena/record-batch';
import { replicaOn, TOPIC } from '@milena/replica-manager/testing';
import { CoordinatedLink } from '../../testing/coordinated-link';

const RESUME = { action: 'resume', truncates: false, acceptsMissedTombstones: false } as const;

function keyedBatch(value: string): Buffer {
  const records = [{ key: Buffer.from('k'), value: Buffer.from(value) }];
  return encodeBatch({ baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, timestamp: timestampMs(0), records });
}

/** Starts a compacted mirror of three records. The source has compacted away every later batch at an odd offset. */
async function start(deleteRetentionMs: number) {
  const fixture = await CoordinatedLink.start({ config: { 'mirror.sync.interval.ms': '600000' } });
  const { source, time } = fixture;
  fixture.createLink();
  await time.advance(500);
  fixture.rewrite(fetch, (response) => ({
    ...response,
    responses: response.responses.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((part) => {
        const retained = [...batchesOf(part.records ?? Buffer.alloc(0))].filter(
          ({ header }) => header.baseOffset % 2 === 0,
        );
        return { ...part, records: Buffer.concat(retained.map(({ bytes }) => bytes)) };
      }),
    })),
  }));
  const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': `${deleteRetentionMs}` };
  const resource = { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: TOPIC.name } as const;
  source.log.append(Object.entries(configs).map(([name, value]) => ({ ...resource, name, value })));
  fixture.createMirror([1, 2], configs);
  await time.advance(2_000);
  return {
    fixture,
    stop: () => fixture.log.image.mirrorPartition(TOPIC.id, 0)?.stop,
    /** Pauses the topic, while the source gets a record that it compacts away, and another. */
    async pause(forMs: number, meanwhile: () => unknown = () => undefined) {
      fixture.change({ action: 'pause' }, TOPIC.name);
      await time.advance(100);
      for (const value of ['tombstone', 'next'])
        expect(replicaOn(source, 1).asLeader.append(keyedBatch(value)).ok).toBe(true);
      await time.advance(forMs);
      await meanwhile();
      fixture.change(RESUME, TOPIC.name);
      await time.advance(2_000);
    },
  };
}

describe('a compacted mirror', () => {
  it('stops if it was behind for delete.retention.ms, also after a restart, until a resume accepts that', async () => {
    const { fixture, stop, pause } = await start(10_000);
    await pause(1_000);
    expect(stop()).toBeUndefined();
    await pause(10_000, async () => {
      for (const id of [1, 2]) fixture.kill(id);
      await fixture.start(1, 2);
    });
    await fixture.time.advance(2_000);
    expect(stop()).toMatchObject({ reason: 'tombstones-expired', offset: 5, endOffset: 5 });
    // The end of the link's pause starts a round, which reports the stop.
    fixture.change({ action: 'pause' });
    await fixture.time.advance(100);
    fixture.change(RESUME);
    fixture.change(RESUME, TOPIC.name);
    await fixture.time.advance(2_000);
    expect(await fixture.readable(fixture.partition.leader)).toEqual(['a', 'b', 'c', 'next']);
    expect(fixture.status.warnings.map(({ message }) => message)).toEqual([
      expect.stringContaining(`--topic ${TOPIC.name} --accept-missed-tombstones`),
    ]);
    fixture.change({ ...RESUME, acceptsMissedTombstones: true }, TOPIC.name);
    await fixture.time.advance(7_000);
    expect([stop(), fixture.latest(fixture.partition.leader)?.offset]).toEqual([undefined, 7]);

    await pause(10_000, () => fixture.changePartition({ leader: 3 - fixture.partition.leader }));
    expect(stop()).toMatchObject({ reason: 'tombstones-expired', offset: 7 });
  });

  it('stops if the source has lowered delete.retention.ms since the last sync', async () => {
    const { fixture, stop, pause } = await start(60_000);
    const resource = { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: TOPIC.name } as const;
    await pause(2_000, () => fixture.source.log.append([{ ...resource, name: 'delete.retention.ms', value: '1000' }]));
    expect(stop()).toMatchObject({ reason: 'tombstones-expired', offset: 3 });
  });

  it("appends no compacted records while it may not read the source's delete.retention.ms", async () => {
    const { fixture, stop, pause } = await start(60_000);
    fixture.rewrite(describeConfigs, (response) => ({
      ...response,
      results: response.results.map((each) => ({ ...each, errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED') })),
    }));
    await pause(1_000);
    expect(fixture.broker(1).server.mirrorFetchers.describe({ linkId: '', topicIds: [] })).toMatchObject([
      { logEndOffset: 3, error: expect.stringContaining('DESCRIBE_CONFIGS') },
    ]);
    fixture.rewrite(describeConfigs, undefined);
    await fixture.time.advance(5_000);
    expect([stop(), fixture.latest(1)?.offset]).toEqual([undefined, 5]);
  });

  it('continues after a long pause if the source has compacted nothing', async () => {
    const { fixture, stop, pause } = await start(1_000);
    fixture.rewrite(fetch, undefined);
    await pause(2_000);
    expect([stop(), fixture.latest(1)?.offset]).toEqual([undefined, 5]);
  });

  it('continues with a new leader after it was idle for longer than delete.retention.ms', async () => {
    const { fixture, stop, pause } = await start(60_000);
    await fixture.time.advance(65_000);
    await pause(1_000, () => fixture.changePartition({ leader: 2 }));
    expect([stop(), fixture.latest(2)?.offset]).toEqual([undefined, 5]);
  });
});
