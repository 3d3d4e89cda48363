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
