import { BrokerFixture, TOPIC } from '../../testing/broker-fixture';

const SEGMENT = `/data/${TOPIC.name}-0/${'0'.repeat(20)}.log`;
/** The least significant byte of a batch's base offset. */
const BASE_OFFSET_LOW_BYTE = 7;

test.each([
  ['up', 0x10],
  ['down', 0x02],
])('a broker fetches its last batch again if the base offset moved %s after a clean shutdown', async (_name, mask) => {
  const fixture = new BrokerFixture();
  await fixture.start(1, 2);
  fixture.createTopic([1, 2]);
  await fixture.time.advance(200);
  await fixture.produced(1, ['a', 'b']);
  const lastBatchAt = fixture.disk(1).open(SEGMENT).size();
  await fixture.produced(1, ['c']);
  const { server } = fixture.broker(1);
  await fixture.time.resolve(server.beginControlledShutdown());
  await fixture.time.resolve(server.stop());
  fixture.kill(1);
  fixture.disk(1).flipBits(SEGMENT, lastBatchAt + BASE_OFFSET_LOW_BYTE, mask);
  await fixture.start(1);
  await fixture.time.runUntil(() => fixture.partition.isr.length === 2, 10_000);
  fixture.changePartition({ leader: 1 });
  await fixture.time.advance(1000);
  expect(await fixture.produced(1, ['d'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
  expect(await fixture.readable(1)).toEqual(['a', 'b', 'c', 'd']);
});
