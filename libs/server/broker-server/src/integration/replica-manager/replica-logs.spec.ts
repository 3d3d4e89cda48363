import { BrokerFixture, TOPIC } from '../../testing/broker-fixture';

it('a replica reports the epoch of its last record, not a later epoch without records', async () => {
  const scene = new BrokerFixture();
  await scene.start(1);
  scene.createTopic([1]);
  await scene.time.advance(100);
  const told = () => scene.broker(1).server.context.replicaLogs.find({ topic: TOPIC.name, partition: 0 });
  await scene.produced(1, ['before']);
  scene.changePartition({ leader: 1 });
  await scene.time.advance(100);
  expect(told()).toMatchObject({ lastEpoch: 0, logEndOffset: 1 });
  await scene.produced(1, ['after']);
  expect(told()).toMatchObject({ lastEpoch: 1, logEndOffset: 2 });
});
