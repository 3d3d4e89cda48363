// Tests the controls of chaos mode. chaos-services.test.mjs tests that it finds bugs.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { startKafka } from 'milena-kafka';
import { useKafka } from 'milena-kafka/node-test';
import { consumerOf, patiently, producerOf, valuesOf } from './clients.mjs';

const VALUES = Array.from({ length: 12 }, (_, index) => `${index}`);

describe('chaos mode', () => {
  const kafka = useKafka({ topics: ['orders'], chaos: { seed: 3 } });

  async function eventsOf(t, cluster, options = {}) {
    const producer = await producerOf(t, cluster, options);
    for (const value of VALUES) await producer.write(value);
    return (await cluster.chaos.report()).events;
  }

  test('repeats the faults of a seed after a reset, and has others for another seed', async (t) => {
    const first = await eventsOf(t, kafka);
    assert.match(first[0], /^Produce request \d+ of client kafkajs for topic orders: /);
    await kafka.reset();
    assert.deepEqual(await eventsOf(t, kafka), first);
    assert.notDeepEqual(await eventsOf(t, await kafka.fresh({ topics: ['orders'], chaos: { seed: 4 } })), first);
  });

  test('gives a client the same faults whichever client starts first', async (t) => {
    async function eventsInOrder(clientIds) {
      await kafka.reset();
      for (const clientId of clientIds) await eventsOf(t, kafka, { clientId });
      return [...(await kafka.chaos.report()).events].sort();
    }
    assert.deepEqual(await eventsInOrder(['shop', 'billing']), await eventsInOrder(['billing', 'shop']));
  });

  test('retains a group without offsets whose member has expired, until the clock advances', async (t) => {
    await kafka.chaos.stop();
    const consumer = await consumerOf(t, kafka);
    await kafka.waitForGroup('billing', patiently);
    await consumer.disconnect();
    await delay(1_200);
    assert.equal((await kafka.waitForGroup('billing', { members: 0 })).state, 'Empty');
    await kafka.clock.advance('8d');
    assert.equal((await kafka.waitForGroup('billing', { members: 0 })).state, 'Dead');
  });

  test('reports no write that the broker has rejected', async (t) => {
    for (let seed = 1; seed <= 5; seed += 1) {
      const other = await kafka.fresh({ topics: { orders: { config: { 'max.message.bytes': 10 } } }, chaos: { seed } });
      const producer = await producerOf(t, other);
      for (const value of VALUES) await assert.rejects(producer.write(value), /larger than/);
      assert.doesNotMatch((await other.chaos.report()).text, /wrote the records/);
    }
  });

  test('injects nothing once it is stopped', async (t) => {
    await kafka.chaos.stop();
    assert.deepEqual(await eventsOf(t, kafka), []);
    assert.deepEqual(valuesOf(await kafka.messages('orders')), VALUES);
  });

  test('leaves the methods of the handle working while it restarts the broker', async (t) => {
    let events = [];
    for (let seed = 1; !events.some((event) => event.includes('restarted')); seed += 1) {
      const other = await kafka.fresh({ topics: ['orders'], chaos: { seed } });
      let isWriting = true;
      const writing = eventsOf(t, other).finally(() => (isWriting = false));
      while (isWriting) {
        await other.produce('other', 'x');
        await Promise.all([other.messages('other'), other.offsets('other', { group: 'billing' })]);
      }
      events = await writing;
    }
  });

  test('rejects an invalid seed, and has no report without the option', async () => {
    await assert.rejects(startKafka({ chaos: { seed: -1 } }), /chaos seed must be an integer from 0/);
    // @ts-expect-error The property is misspelt.
    await assert.rejects(startKafka({ chaos: { sed: 1 } }), /did you mean seed/);
    await assert.rejects((await kafka.fresh()).chaos.report(), /without the option chaos/);
  });
});
