// Five small services, each with one typical bug and its correction. A test takes a cluster, and throws if the result is wrong.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { clientOf, patiently, valuesOf } from './clients.mjs';

const ORDERS = ['a', 'b', 'c', 'd', 'e', 'f'];
const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 50 };

/** Runs `use` with a connected producer. */
async function withProducer(kafka, options, use) {
  const producer = clientOf(kafka).producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner, ...options });
  await producer.connect();
  try {
    await use((value) => producer.send({ topic: 'orders', messages: [{ value }] }));
  } finally {
    await producer.disconnect();
  }
  await kafka.chaos.stop();
}

/** Writes the orders in pairs, and waits after each pair until the group has committed it. */
async function feed(kafka, group) {
  for (let index = 0; index < ORDERS.length; index += 2) {
    await kafka.produce('orders', ORDERS.slice(index, index + 2));
    await kafka.waitForGroup(group, { lag: 0, ...patiently });
  }
  await kafka.chaos.stop();
}

/** Commits the end of a batch. `consumer.commitOffsets` would end the consumer for good if its session has expired. */
function commit({ batch, commitOffsetsIfNecessary }) {
  const partitions = [{ partition: batch.partition, offset: `${Number(batch.lastOffset()) + 1}` }];
  return commitOffsetsIfNecessary({ topics: [{ topic: batch.topic, partitions }] });
}

/** Feeds the orders to a consumer that commits by hand. `configure` returns its batch handler. */
async function consume(kafka, configure) {
  const consumer = clientOf(kafka).consumer({
    groupId: 'shipping',
    maxWaitTimeInMs: 100,
    heartbeatInterval: 20,
    sessionTimeout: 6_000,
    retry,
  });
  try {
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ autoCommit: false, eachBatch: configure(consumer) });
    await feed(kafka, 'shipping');
  } finally {
    await consumer.disconnect();
  }
}

/** @type {Record<string, (kafka: any, isCorrected: boolean) => Promise<void>>} */
export const SERVICES = {
  async 'retries without idempotence'(kafka, isCorrected) {
    await withProducer(kafka, { idempotent: isCorrected, maxInFlightRequests: 1, retry }, async (send) => {
      for (const order of ORDERS) await send(order);
    });
    assert.deepEqual(valuesOf(await kafka.messages('orders')), ORDERS);
  },

  async 'ignores a failed write'(kafka, isCorrected) {
    await withProducer(kafka, { retry: isCorrected ? retry : { retries: 0 } }, async (send) => {
      for (const order of ORDERS) await send(order).catch(() => undefined);
    });
    assert.deepEqual([...new Set(valuesOf(await kafka.messages('orders')))], ORDERS);
  },

  async 'commits before processing'(kafka, isCorrected) {
    const shipped = new Set();
    const shipping = clientOf(kafka, { clientId: 'labels', retry: { retries: 0 } });
    const labels = shipping.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
    await kafka.createTopics(['labels']);
    try {
      await consume(kafka, () => async (context) => {
        const { batch } = context;
        if (!isCorrected) await commit(context);
        for (const { value } of batch.messages) {
          // A failure ends the batch. The consumer then continues at the committed offset, as after a crash.
          await labels.connect();
          await labels.send({ topic: 'labels', messages: [{ value }] }).catch((cause) => {
            throw new kafkajs.KafkaJSError(cause, { retriable: true });
          });
          shipped.add(`${value}`);
        }
        if (isCorrected) await commit(context);
      });
    } finally {
      await labels.disconnect();
    }
    assert.deepEqual([...shipped].sort(), ORDERS);
  },

  async 'ignores a revoked partition'(kafka, isCorrected) {
    /** The archive stores its position with the records, so a flush that is repeated adds nothing. */
    const archive = { orders: /** @type {string[]} */ ([]), nextOffset: 0 };
    let buffer = [];
    await consume(kafka, (consumer) => {
      // The event can arrive in the middle of a batch, so the next batch discards the buffer.
      let hasRebalanced = false;
      consumer.on(consumer.events.GROUP_JOIN, () => (hasRebalanced = true));
      return async (context) => {
        const { batch, heartbeat } = context;
        if (isCorrected && hasRebalanced) buffer = [];
        hasRebalanced = false;
        buffer.push(...batch.messages.filter(({ offset }) => Number(offset) >= archive.nextOffset));
        // Collecting the batch takes longer than the heartbeat interval.
        await delay(25);
        await heartbeat();
        archive.orders.push(...valuesOf(buffer.splice(0)).map(String));
        archive.nextOffset = Math.max(archive.nextOffset, Number(batch.lastOffset()) + 1);
        await commit(context);
      };
    });
    assert.deepEqual(archive.orders, ORDERS);
  },

  /** The case writes both versions from the manual's page. */
  async 'adds a redelivered record again'(kafka, isCorrected) {
    const { startLedger } = await import(isCorrected ? './corrected/ledger.mjs' : './ledger.mjs');
    await kafka.createTopics(['payments']);
    const ledger = await startLedger(clientOf(kafka));
    try {
      for (const id of ['a', 'b', 'c']) {
        await kafka.produce('payments', { value: { id, cents: 100 } });
        await kafka.waitForGroup('ledger', { lag: 0, ...patiently });
      }
      await kafka.chaos.stop();
    } finally {
      await ledger.stop();
    }
    assert.equal(ledger.cents, 300);
  },
};
