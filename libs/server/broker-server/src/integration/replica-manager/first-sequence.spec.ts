import { BrokerFixture, testUuid, TOPIC } from '../../testing/broker-fixture';

const OUT_OF_ORDER = 'OUT_OF_ORDER_SEQUENCE_NUMBER';

async function newTopic(config: Record<string, string> = {}): Promise<BrokerFixture> {
  const fixture = new BrokerFixture({ config });
  await fixture.start(1, 2);
  fixture.createTopic([1, 2]);
  await fixture.time.advance(100);
  return fixture;
}

/** Produces one batch of producer 7 for each sequence number, and returns the errors. */
async function errorsOf(fixture: BrokerFixture, sequences: readonly number[], brokerId = 1): Promise<string[]> {
  const errors: string[] = [];
  for (const sequence of sequences)
    errors.push((await fixture.produced(brokerId, [`${sequence}`], { producer: { id: 7, sequence } })).error);
  return errors;
}

describe('the second batch of a producer that reaches a new partition first', () => {
  test('is rejected, so that both batches can be written in order', async () => {
    const fixture = await newTopic();
    expect(await errorsOf(fixture, [1, 0, 1])).toEqual([OUT_OF_ORDER, 'NONE', 'NONE']);
    expect(await fixture.readable(1)).toEqual(['0', '1']);
  });

  test('is rejected after another producer has written', async () => {
    const fixture = await newTopic();
    await fixture.produced(1, ['other'], { producer: { id: 8, sequence: 0 } });
    expect(await errorsOf(fixture, [1, 0, 1])).toEqual([OUT_OF_ORDER, 'NONE', 'NONE']);
  });
});

// For librdkafka, OUT_OF_ORDER_SEQUENCE_NUMBER is fatal if all its earlier batches were acknowledged.
describe('a producer continues with its next sequence number', () => {
  test('after its producer id has expired', async () => {
    const fixture = await newTopic({ 'producer.id.expiration.ms': '1000', 'log.retention.check.interval.ms': '1000' });
    await errorsOf(fixture, [0]);
    await fixture.time.advance(3000);
    const { replicaManager } = fixture.broker(1).server.context;
    expect(replicaManager.producers({ topic: TOPIC.name, partition: 0 })).toEqual({ ok: true, value: [] });
    expect(await errorsOf(fixture, [1, 2])).toEqual(['NONE', 'NONE']);
  });

  test('after an unclean election has lost its records', async () => {
    const fixture = await newTopic();
    fixture.kill(2);
    fixture.changePartition({ isr: [1] });
    await errorsOf(fixture, [0]);
    fixture.kill(1);
    await fixture.start(2);
    fixture.changePartition({ leader: 2, isr: [2] });
    await fixture.time.advance(100);
    expect(await errorsOf(fixture, [1, 2], 2)).toEqual(['NONE', 'NONE']);
  });

  test('after the topic was deleted and created again, on a broker that had no replica of it', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    const topicId = testUuid(51);
    fixture.log.append([{ type: 'TopicRecord', name: TOPIC.name, topicId }]);
    await fixture.time.advance(100);
    fixture.log.append([{ type: 'RemoveTopicRecord', topicId }]);
    await fixture.time.advance(100);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    expect(await errorsOf(fixture, [5, 6])).toEqual(['NONE', 'NONE']);
  });
});
