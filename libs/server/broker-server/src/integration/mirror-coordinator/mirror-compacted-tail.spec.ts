import { fetch, listOffsets } from '@milena/kafka-protocol';
import { offset } from '@milena/model';
import { batchesOf } from '@milena/record-batch';
import { replicaOn, TOPIC } from '@milena/replica-manager/testing';
import { CoordinatedLink } from '../../testing/coordinated-link';

const TAIL = { from: 3, to: 5 };

/** Starts a source whose fetches lack the offsets of `TAIL`. They are in leader epoch 1, and epoch 3 has begun since. */
async function start({ policy = 'compact', isIndexed = false, isCatchingUp = false } = {}): Promise<CoordinatedLink> {
  const fixture = await CoordinatedLink.start();
  const { source, time } = fixture;
  const elect = () => {
    source.changePartition({ leader: 1 });
    return time.advance(50);
  };
  await elect();
  await source.produced(1, ['d', 'e']);
  await elect();
  await elect();
  source.log.append([
    { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: TOPIC.name, name: 'cleanup.policy', value: policy },
  ]);
  const withoutTail = (records: Buffer) =>
    Buffer.concat(
      [...batchesOf(records)].flatMap(({ header, bytes }) => (header.baseOffset === TAIL.from ? [] : bytes)),
    );
  fixture.rewrite(fetch, (response) => ({
    ...response,
    responses: response.responses.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((part) => ({
        ...part,
        lastStableOffset: isCatchingUp ? -1 : part.lastStableOffset,
        records: part.records && withoutTail(part.records),
      })),
    })),
  }));
  fixture.rewrite(listOffsets, (response) => ({
    ...response,
    topics: response.topics.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((part) =>
        part.offset === TAIL.from && !isIndexed ? { ...part, offset: -1 } : part,
      ),
    })),
  }));
  return fixture;
}

function status(fixture: CoordinatedLink) {
  const all = { linkId: '', topicIds: [] };
  return [1, 2].flatMap((id) => fixture.broker(id).server.mirrorFetchers.describe(all))[0];
}

describe('a partition whose last batches the source has compacted away', () => {
  it("is promoted with the source's end offset and group offsets", async () => {
    const fixture = await start();
    await fixture.commit(fixture.source, 'g', TAIL.to);
    await fixture.link();
    expect(status(fixture)).toMatchObject({ highWatermark: TAIL.to, lagMs: 0, error: '' });
    fixture.promote();
    expect(await fixture.time.runUntil(() => fixture.mirror()?.state === 'promoted', 10_000)).toBe(true);
    expect(await fixture.committed('g')).toBe(`${TAIL.to}`);
  });

  it('does not diverge, and continues with the next record', async () => {
    const fixture = await start();
    const { source } = fixture;
    await fixture.link();
    const { topicId } = fixture.mirror()!;
    const { log } = replicaOn(fixture, fixture.log.image.partition(topicId, 0)!.leader, topicId);
    expect([log.logEndOffset, log.latestEpoch]).toEqual([TAIL.to, replicaOn(source, 1).log.epochAt(offset(TAIL.from))]);
    source.log.append([
      {
        type: 'ConfigRecord',
        resourceType: 'TOPIC',
        resourceName: TOPIC.name,
        name: 'cleanup.policy',
        value: 'delete',
      },
    ]);
    await fixture.rounds();
    await source.produced(1, ['f']);
    await fixture.rounds(3);
    expect(status(fixture)).toMatchObject({ highWatermark: TAIL.to + 1, error: '' });
  });

  it.each([
    ['is not compacted', { policy: 'delete' }],
    ['has the records in its time index', { isIndexed: true }],
    ['has a new leader that has not caught up', { isCatchingUp: true }],
  ])('skips nothing if the source %s', async (_, options) => {
    const fixture = await start(options);
    await fixture.link();
    await fixture.rounds(10);
    expect(status(fixture)).toMatchObject({ logEndOffset: TAIL.from, sourceEndOffset: TAIL.to });
    fixture.rewrite(fetch, undefined);
    fixture.source.changePartition({ leader: 1 });
    await fixture.rounds(3);
    expect(status(fixture)).toMatchObject({ highWatermark: TAIL.to });
  });
});
