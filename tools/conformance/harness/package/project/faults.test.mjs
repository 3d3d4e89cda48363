// Each injected fault, its effect on a real client, and the recovery.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startKafka } from 'milena-kafka';
import { consumerOf, patiently, producerOf, valuesOf } from './clients.mjs';

const server = await startKafka();
after(() => server.stop());
const start = (options) => server.fresh({ topics: ['orders', 'other'], ...options });
const written = async (kafka) => valuesOf(await kafka.messages('orders'));
const caughtUp = (kafka) => kafka.waitForGroup('billing', { lag: 0, members: 1, ...patiently });
const impatient = { retry: { retries: 0 } };

test('an error: the producer that gives up has written nothing, the one that tries again writes once', async (t) => {
  const kafka = await start();
  const fault = await kafka.faults.error('Produce', 'NOT_ENOUGH_REPLICAS', { times: 3 });
  await assert.rejects((await producerOf(t, kafka, impatient)).write('lost'), /in-sync replicas/);
  await (await producerOf(t, kafka)).write('kept');
  await fault.hit(3);
  assert.deepEqual(await written(kafka), ['kept']);
});

test('an injected error affects only its client and topic, until it is undone', async (t) => {
  const kafka = await start();
  const fault = await kafka.faults.error('Produce', 'MESSAGE_TOO_LARGE', { clientId: 'shop', topic: 'orders' });
  const shop = await producerOf(t, kafka, { clientId: 'shop' });
  await assert.rejects(shop.write('rejected'), { type: 'MESSAGE_TOO_LARGE' });
  await shop.write('elsewhere', 'other');
  await (await producerOf(t, kafka)).write('of another');
  await fault.undo();
  await shop.write('again');
  assert.deepEqual(await written(kafka), ['of another', 'again']);
});

test('a commit that fails: the record comes twice', async (t) => {
  const kafka = await start();
  await kafka.faults.error('OffsetCommit', 'GROUP_AUTHORIZATION_FAILED', { group: 'another' });
  await kafka.faults.error('OffsetCommit', 'REBALANCE_IN_PROGRESS', { group: 'billing', times: 1 });
  await kafka.produce('orders', { value: 'a' });
  const { seen } = await consumerOf(t, kafka);
  await caughtUp(kafka);
  assert.deepEqual(seen, ['a', 'a']);
});

test('a delay: the producer times out although the record is written', async (t) => {
  const kafka = await start();
  const fault = await kafka.faults.delay('Produce', '1h');
  const hasty = await producerOf(t, kafka, { ...impatient, requestTimeout: 2_000 });
  await assert.rejects(hasty.write('a'), /timed out/);
  const waiting = (await producerOf(t, kafka)).write('b');
  await fault.hit(2, patiently);
  await fault.undo();
  await waiting;
  assert.deepEqual(await written(kafka), ['a', 'b']);
});

test('a dropped response: the record is duplicated, unless the producer is idempotent', async (t) => {
  const kafka = await start();
  for (const idempotent of [false, true]) {
    await kafka.faults.dropResponse('Produce', { times: 1 });
    await (await producerOf(t, kafka, { idempotent })).write(`${idempotent}`);
  }
  assert.deepEqual(await written(kafka), ['false', 'false', 'true']);
});

test('closed connections: requests in flight fail, and later requests reconnect', async (t) => {
  const kafka = await start();
  const held = await kafka.faults.delay('Produce', '1h', { times: 1 });
  const producer = await producerOf(t, kafka, impatient);
  const failed = assert.rejects(producer.write('a'), /connection/i);
  await held.hit(1, patiently);
  assert.equal(await kafka.faults.closeConnections({ topic: 'other' }), 0);
  assert.ok((await kafka.faults.closeConnections({ topic: 'orders' })) > 0);
  await failed;
  await producer.connect();
  await producer.write('b');
  assert.deepEqual(await written(kafka), ['a', 'b']);
});

test('the only broker is killed: nothing is written until it is back, and nothing is lost', async (t) => {
  const kafka = await start();
  const hasty = await producerOf(t, kafka, impatient);
  const patient = await producerOf(t, kafka);
  await patient.write('a');
  const outage = await kafka.faults.killBroker();
  await assert.rejects(hasty.write('lost'), /connection/i);
  await Promise.all([patient.write('b'), outage.undo()]);
  assert.deepEqual(await written(kafka), ['a', 'b']);
});

test('brokers are restarted in turn: a group reads everything', async (t) => {
  const kafka = await start({ brokers: 3 });
  const producer = await producerOf(t, kafka);
  for (const broker of [1, 2, 3]) {
    await Promise.all([kafka.faults.restartBroker(broker), producer.write(`${broker}`)]);
    // One member at a time: when one of several brokers stops, a kafkajs fetcher sometimes spins without yielding.
    const consumer = await consumerOf(t, kafka);
    await caughtUp(kafka);
    await consumer.disconnect();
    assert.deepEqual([...new Set(consumer.seen)], [`${broker}`]);
  }
});

test('a moved leader: the producer sends to the wrong broker, then the right one', async (t) => {
  const kafka = await start({ brokers: 2 });
  const producer = await producerOf(t, kafka, impatient);
  await producer.write('a');
  const leader = await kafka.faults.moveLeader('orders');
  await assert.rejects(producer.write('lost'), /not the leader/);
  await producer.write('b');
  assert.deepEqual(await kafka.offsets('orders'), [{ partition: 0, leader, start: 0, end: 2 }]);
});

/** @type {[string, (kafka: import('milena-kafka').Kafka) => unknown][]} */
const disruptions = [
  ['a member expires', (kafka) => kafka.faults.expireMember('billing')],
  ['a minute passes', (kafka) => kafka.clock.advance('1m')],
];
for (const [what, befall] of disruptions) {
  test(`${what} in the middle of a record: it is worked on twice`, async (t) => {
    const kafka = await start();
    await kafka.produce('orders', { value: 'a' });
    const { seen } = await consumerOf(t, kafka, { work: (count) => count === 1 && befall(kafka) });
    await caughtUp(kafka);
    assert.deepEqual(seen, ['a', 'a']);
  });
}

test('a full disk: produce requests are rejected, consumers continue', async (t) => {
  const kafka = await start();
  const producer = await producerOf(t, kafka, impatient);
  await producer.write('a');
  const full = await kafka.faults.fillDisk();
  await assert.rejects(producer.write('lost'), /disk/i);
  await consumerOf(t, kafka);
  await caughtUp(kafka);
  await full.undo();
  await producer.write('b');
  assert.deepEqual(await written(kafka), ['a', 'b']);
});

test('a week passes: a late consumer has missed the expired records', async (t) => {
  const kafka = await start();
  await (await producerOf(t, kafka)).write('old');
  await kafka.clock.advance('6d');
  assert.deepEqual(await written(kafka), ['old']);
  await kafka.clock.advance('1d');
  await kafka.produce('orders', { value: 'new' });
  const { seen } = await consumerOf(t, kafka);
  await caughtUp(kafka);
  assert.deepEqual(seen, ['new']);
});

test('a week passes: a group that was away has lost its offsets, and reads everything again', async (t) => {
  const kafka = await start({ topics: { orders: { config: { 'retention.ms': -1 }, messages: [{ value: 'a' }] } } });
  for (let round = 0; round < 2; round += 1) {
    const consumer = await consumerOf(t, kafka);
    await caughtUp(kafka);
    await consumer.disconnect();
    assert.deepEqual(consumer.seen, ['a']);
    await kafka.clock.advance('7d');
  }
});

test('two minutes pass: a transaction that blocked all consumers is aborted, and its producer fenced', async (t) => {
  const kafka = await start();
  const transaction = await (await producerOf(t, kafka, { transactionalId: 'shop', idempotent: true })).transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'open' }] });
  await kafka.produce('orders', { value: 'behind it' });
  assert.deepEqual(await written(kafka), []);
  await kafka.clock.advance('2m');
  assert.deepEqual(await written(kafka), ['behind it']);
  await assert.rejects(transaction.commit(), /epoch/);
});
