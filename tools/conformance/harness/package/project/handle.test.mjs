// Tests the handle that `startKafka` returns, including its errors for invalid arguments.
import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { afterEach, describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { startKafka } from 'milena-kafka';
import { useKafka } from 'milena-kafka/node-test';
import { clientOf, consumerOf, patiently, producerOf, valuesOf } from './clients.mjs';

describe('a Kafka', () => {
  const prices = { config: { 'cleanup.policy': 'compact' }, messages: [{ key: 'tea', value: { cents: 250 } }] };
  const kafka = useKafka({ topics: { orders: { partitions: 7 }, prices } });

  test('puts a key where a client does', async (t) => {
    const messages = Array.from({ length: 50 }, (_, index) => ({ key: 'é'.repeat(index % 5) + 7 ** index, value: '' }));
    const places = await kafka.produce('orders', messages);
    await (await producerOf(t, kafka)).send({ topic: 'orders', messages });
    for (const { key, partition } of await kafka.messages('orders', { until: 100 }))
      assert.equal(partition, places[messages.findIndex((each) => each.key === key)].partition);
  });

  test('keeps bytes, nulls, headers and times', async () => {
    const message = { key: Buffer.of(0xff), value: null, headers: { a: Buffer.of(0), b: null }, timestamp: Date.now() };
    await kafka.produce('new', message);
    assert.deepEqual(await kafka.messages('new', { raw: true }), [{ partition: 0, offset: 0, ...message }]);
  });

  test('takes text and bytes as the value of a message', async () => {
    await kafka.createTopics({ bare: { messages: ['seeded'] } });
    await kafka.produce('bare', 'hello');
    await kafka.produce('bare', [Buffer.from('a'), Uint8Array.of(98), { value: Uint8Array.of(99).buffer }]);
    assert.deepEqual(valuesOf(await kafka.messages('bare')), ['seeded', 'hello', 'a', 'b', 'c']);
  });

  for (const brokers of [1, 3])
    test(`compacts without another write when segment.ms has passed, with ${brokers} brokers`, async () => {
      const other = await kafka.fresh({ brokers, topics: { prices } });
      await other.produce('prices', { key: 'tea', value: '300' });
      await other.clock.advance('4d');
      assert.equal((await other.messages('prices')).length, 2);
      await other.clock.advance('4d');
      assert.deepEqual(valuesOf(await other.messages('prices')), ['300']);
    });

  test('writes and reads 20,000 messages, in order', async () => {
    const values = Array.from({ length: 20_000 }, (_, index) => `${index}`.padStart(200));
    await kafka.produce(
      'many',
      values.map((value) => ({ value })),
    );
    assert.ok(`${valuesOf(await kafka.messages('many'))}` === `${values}`);
  });

  for (const codec of ['gzip', 'snappy', 'lz4', 'zstd'])
    test(`has ${codec}`, async () => {
      await kafka.createTopics({ packed: { config: { 'compression.type': codec }, messages: [{ value: codec }] } });
      assert.deepEqual(valuesOf(await kafka.messages('packed')), [codec]);
    });

  test('waits for messages of a topic that is not there yet', async () => {
    const waiting = kafka.messages('later', { until: (all) => all.at(-1)?.value === 'b', ...patiently });
    for (const value of 'ab') await kafka.produce('later', { value });
    assert.deepEqual(valuesOf(await waiting), ['a', 'b']);
  });

  test('is reset under a consumer that goes on', async (t) => {
    const { seen } = await consumerOf(t, kafka);
    for (const topic of ['orders', 'prices', 'stray']) await kafka.produce(topic, { key: 'k', value: 'before' });
    await kafka.waitForGroup('billing', { lag: 0, ...patiently });
    await kafka.faults.error('Fetch', 'NOT_LEADER_OR_FOLLOWER');
    await kafka.faults.killBroker();
    await kafka.reset();
    await assert.rejects(kafka.messages('stray'), /there is no topic stray/);
    assert.deepEqual(valuesOf(await kafka.messages('prices')), ['{"cents":250}']);
    await kafka.produce('orders', { value: 'after' });
    assert.deepEqual(valuesOf(await kafka.messages('orders')), ['after']);
    await kafka.waitForGroup('billing', { lag: 0, ...patiently });
    assert.deepEqual(seen, ['before', 'after']);
  });

  test('counts in the lag of a group without members what it has never committed', async (t) => {
    const consumer = await consumerOf(t, kafka);
    await kafka.produce('orders', { partition: 1, value: 'read' });
    await kafka.waitForGroup('billing', { lag: 0, ...patiently });
    await consumer.disconnect();
    await kafka.produce('orders', { partition: 2, value: 'unread' });
    await assert.rejects(kafka.waitForGroup('billing', { lag: 0, timeout: 20 }), /Empty with a lag of 1/);
  });

  test('names auto.commit.interval.ms when a member has not committed in time', async (t) => {
    const consumer = clientOf(kafka).consumer({ groupId: 'billing', maxWaitTimeInMs: 20 });
    t.after(() => consumer.disconnect());
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ autoCommit: false, eachMessage: async () => undefined });
    await kafka.produce('orders', 'read');
    await kafka.waitForGroup('billing', { members: 1, ...patiently });
    await assert.rejects(
      kafka.waitForGroup('billing', { lag: 0, timeout: 20 }),
      /lag of 1[^]*auto\.commit\.interval\.ms/,
    );
    await assert.rejects(kafka.waitForGroup('billing', { members: 2, timeout: 20 }), /^(?![^]*auto\.commit)/);
  });

  test('keeps characters that end lines elsewhere', async () => {
    await kafka.produce('lines', { value: 'a\u2028b\u2029c\r\n' });
    assert.deepEqual(valuesOf(await kafka.messages('lines')), ['a\u2028b\u2029c\r\n']);
  });

  test('is not reset by a test inside of a test', async (t) => {
    await kafka.produce('orders', { value: 'outer' });
    await t.test('inner', () => undefined);
    assert.deepEqual(valuesOf(await kafka.messages('orders')), ['outer']);
  });

  test('goes on with the offsets of a compacted topic after a reset, and compacts it still', async () => {
    const [before] = await kafka.offsets('prices');
    await kafka.reset();
    assert.equal((await kafka.offsets('prices'))[0].start, before.end);
    await assert.rejects(kafka.produce('prices', { value: 'without a key' }), /INVALID_RECORD/);
  });

  test('is rid of an open transaction by a reset', async (t) => {
    const producer = await producerOf(t, kafka, { transactionalId: 'left open' });
    await (await producer.transaction()).send({ topic: 'orders', messages: [{ partition: 0, value: 'open' }] });
    await kafka.reset();
    await kafka.produce('orders', { partition: 0, value: 'after' });
    assert.deepEqual(valuesOf(await kafka.messages('orders')), ['after']);
  });

  test('has the first partitions and configuration of its topics after a reset', async (t) => {
    const admin = clientOf(kafka).admin();
    t.after(() => admin.disconnect());
    const configEntries = [{ name: 'max.message.bytes', value: '100' }];
    await admin.alterConfigs({ validateOnly: false, resources: [{ type: 2, name: 'prices', configEntries }] });
    await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 9 }] });
    await kafka.reset();
    await kafka.produce('prices', { key: 'k', value: 'x'.repeat(200) });
    assert.equal((await kafka.offsets('orders')).length, 7);
  });

  test('lets records expire on time after a reset has set the clock back', async () => {
    const other = await kafka.fresh({ topics: ['a'] });
    await other.clock.advance('7d');
    await other.produce('a', { value: 'of next week' });
    await other.reset();
    await other.produce('a', { value: 'of today' });
    await other.clock.advance('8d');
    assert.deepEqual(await other.messages('a'), []);
  });

  test('waits for a fault that a plain `using` undoes, and still reports its hits afterwards', async (t) => {
    (await kafka.faults.killBroker())[Symbol.for('Symbol.dispose')]();
    await kafka.produce('orders', { value: 'a' });
    const rejection = await kafka.faults.error('Produce', 'NOT_ENOUGH_REPLICAS', { times: 1 });
    await (await producerOf(t, kafka)).write('b');
    await rejection.undo();
    await rejection.hit();
  });

  test('delays the response to a fetch that was already waiting', async (t) => {
    const consumer = clientOf(kafka).consumer({ groupId: 'idle', maxWaitTimeInMs: 2_000 });
    t.after(() => consumer.disconnect());
    const seen = [];
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    const fetches = await kafka.faults.delay('Fetch', 0, { times: 1 });
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(`${message.value}`) });
    await fetches.hit(1, patiently);
    await new Promise((next) => consumer.on(consumer.events.FETCH_START, next));
    await kafka.offsets('orders');
    const held = await kafka.faults.delay('Fetch', '1h');
    await kafka.produce('orders', { value: 'late' });
    await held.hit(1, patiently);
    assert.deepEqual(seen, []);
    await held.undo();
    await kafka.waitForGroup('idle', { lag: 0, ...patiently });
  });

  for (const brokers of [1, 3])
    test(`brings back nothing from before a reset when the leader of ${brokers} is killed`, async () => {
      const other = await kafka.fresh({ brokers, topics: ['a'] });
      await other.produce('a', { value: 'before' });
      await other.reset();
      await other.faults.restartBroker((await other.offsets('a'))[0].leader);
      assert.deepEqual(await other.messages('a'), []);
    });

  test('keeps a dataDir to itself, and over kills and starts', async () => {
    const options = { dataDir: mkdtempSync('data-'), topics: { prices } };
    const first = await kafka.fresh(options);
    await first.produce('prices', { key: 'rum', value: '900' });
    await assert.rejects(kafka.fresh(options), /is in use/);
    await first.faults.restartBroker();
    await first.stop();
    await assert.rejects(first.messages('prices'), /was stopped/);
    assert.deepEqual(valuesOf(await (await kafka.fresh(options)).messages('prices')), ['{"cents":250}', '900']);
  });

  test("takes a compose file's variables", async () => {
    const env = {
      KAFKA_CFG_NUM_PARTITIONS: 4,
      KAFKA_MESSAGE_MAX_BYTES: 200,
      KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
      KAFKA_LISTENERS: 'A://:1',
      KAFKA_OPTS: '-x',
    };
    const other = await kafka.fresh({ env, topics: ['a'] });
    const admin = clientOf(other).admin();
    assert.equal((await admin.fetchTopicOffsets('a').finally(() => admin.disconnect())).length, 4);
    await assert.rejects(other.produce('a', { value: 'x'.repeat(200) }), /MESSAGE_TOO_LARGE/);
  });

  /** @type {[() => Promise<unknown>, RegExp][]} */
  const mistakes = [
    [() => kafka.messages('prices', { until: 2, timeout: 20 }), /2 messages; prices has 1\n.*tea/],
    [() => kafka.messages('order', { until: 1, timeout: 20 }), /no topic order; existing topics: .*orders/],
    [() => kafka.waitForGroup('nobody', { timeout: 20 }), /group nobody does not exist/],
    [() => kafka.createTopics(['orders']), /TOPIC_ALREADY_EXISTS/],
    // @ts-expect-error misspelt option, on purpose
    [() => kafka.createTopics({ a: { partition: 2 } }), /did you mean partitions/],
    [() => kafka.produce('a b', { value: '' }), /INVALID_TOPIC/],
    [() => kafka.produce('orders', { value: '', partition: 7 }), /from 0 to 6/],
    // @ts-expect-error not a message object, on purpose
    [() => kafka.produce('orders', { id: 7 }), /unknown property id in a message/],
    [() => kafka.fresh({ brokers: 0 }), /brokers must be/],
    [() => kafka.fresh({ port: Number(kafka.brokers[0].split(':')[1]) }), /in use/],
    [() => kafka.fresh({ config: { 'num.partition': 2 } }), /did you mean num.partitions/],
    [() => kafka.fresh({ config: { listeners: 'A://:1' } }), /listeners cannot be set/],
    // @ts-expect-error misspelt API, on purpose
    [() => kafka.faults.error('produce', 'NONE'), /unknown Kafka API produce; try Produce/],
    // @ts-expect-error unknown error, on purpose
    [() => kafka.faults.error('Produce', 'OOPS'), /unknown Kafka error OOPS/],
    [() => kafka.faults.dropResponse('Produce', { times: 0 }), /times must be an integer/],
    [() => kafka.faults.killBroker(2), /broker 2 does not exist/],
    [() => kafka.faults.moveLeader('orders'), /no other matching broker is in the ISR/],
    // @ts-expect-error not a duration, on purpose
    [() => kafka.clock.advance('a week'), /invalid duration/],
  ];
  for (const [mistake, expected] of mistakes) test(`reports ${expected}`, () => assert.rejects(mistake, expected));
});

describe('a Kafka with SASL', () => {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const keys = `${mkdtempSync('jwks-')}/keys.json`;
  writeFileSync(keys, JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }));
  const kafka = useKafka({
    topics: ['orders'],
    config: {
      'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
      'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";',
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href,
      'sasl.oauthbearer.expected.issuer': 'issuer',
      'sasl.oauthbearer.expected.audience': 'kafka',
    },
  });
  const plain = (password) => ({ mechanism: 'plain', username: 'alice', password });
  const bearer = (aud) => {
    const parts = [{ alg: 'RS256' }, { sub: 'alice', iss: 'issuer', aud, exp: Math.floor(Date.now() / 1000) + 3600 }];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    const value = `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
    return { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) };
  };

  for (const sasl of [plain('secret'), bearer('kafka')])
    test(`serves a client that authenticates with ${sasl.mechanism}`, async (t) => {
      await (await producerOf(t, kafka, { sasl })).write('first');
      assert.deepEqual(valuesOf(await kafka.messages('orders', { until: 1 })), ['first']);
      const { seen } = await consumerOf(t, kafka, { sasl });
      await kafka.waitForGroup('billing', { lag: 0, ...patiently });
      assert.deepEqual(seen, ['first']);
    });

  test('rejects a wrong password, a token for another audience, and an unauthenticated client', async (t) => {
    for (const sasl of [plain('wrong'), bearer('other'), undefined])
      await assert.rejects(async () => (await producerOf(t, kafka, { sasl, retry: { retries: 0 } })).write('first'));
  });

  test('names the keys that OAUTHBEARER lacks', () =>
    assert.rejects(startKafka({ config: { 'sasl.enabled.mechanisms': 'OAUTHBEARER' } }), /expected.issuer/));
});

test('rejects tiered storage, which would otherwise never upload', () =>
  assert.rejects(startKafka({ config: { 'remote.log.storage.system.enable': true } }), /has no tiered storage/));

describe('a consumer that a later hook disconnects', () => {
  const kafka = useKafka({ topics: { orders: { messages: [{ value: 'first' }] } } });
  const ends = [];
  afterEach(async () => {
    await kafka.waitForGroup('billing', { lag: 0, ...patiently });
    await ends.pop()();
  });

  for (const which of ['one test', 'the next'])
    test(`gets the first messages in ${which}`, async () => {
      const { seen } = await consumerOf({ after: (end) => ends.push(end) }, kafka);
      await kafka.waitForGroup('billing', { lag: 0, ...patiently });
      assert.deepEqual(seen, ['first']);
    });
});
