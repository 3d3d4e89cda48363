import { TOPIC } from './testing/cluster-fixture';
import { ReplicaFixture } from './testing/replica-fixture';

it('a replica reports the epoch of its last record, not a later epoch without records', async () => {
  const fixture = new ReplicaFixture();
  await fixture.start(1);
  fixture.createTopic([1]);
  await fixture.time.advance(100);
  const reported = () => fixture.broker(1).server.context.replicaLogs.find({ topic: TOPIC.name, partition: 0 });
  await fixture.produced(1, ['before']);
  fixture.changePartition({ leader: 1 });
  await fixture.time.advance(100);
  expect(reported()).toMatchObject({ lastEpoch: 0, logEndOffset: 1 });
  await fixture.produced(1, ['after']);
  expect(reported()).toMatchObject({ lastEpoch: 1, logEndOffset: 2 });
});

it.each([0, 1, 2])(
  'a replica reports no flipped epoch of batch %i for an election, and keeps the batch',
  async (at) => {
    const fixture = new ReplicaFixture();
    await fixture.start(1);
    fixture.createTopic([1]);
    await fixture.time.advance(100);
    for (const value of ['a', 'b', 'c']) await fixture.produced(1, [value]);
    fixture.kill(1);
    const path = `/data/${TOPIC.name}-0/${'0'.repeat(20)}.log`;
    fixture.disk(1).flipBits(path, (at * fixture.disk(1).stat(path).size) / 3 + 15, 1);
    await fixture.start(1);
    fixture.changePartition({ leader: -1 });
    await fixture.time.advance(100);
    expect(fixture.broker(1).server.context.replicaLogs.find({ topic: TOPIC.name, partition: 0 })).toMatchObject({
      lastEpoch: 0,
      logEndOffset: at === 2 ? 2 : 3,
      epochStarts: [{ epoch: 0, startOffset: 0 }],
    });
    fixture.changePartition({ leader: 1 });
    await fixture.time.advance(100);
    expect(await fixture.readable(1)).toEqual(['a', 'b', 'c']);
  },
);
