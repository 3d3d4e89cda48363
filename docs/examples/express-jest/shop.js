// An HTTP service that produces each order to the topic `orders`.
const { once } = require('node:events');
const express = require('express');
const { Kafka, logLevel } = require('kafkajs');

exports.startShop = async (brokers) => {
  const kafka = new Kafka({ clientId: 'shop', brokers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ idempotent: true, retry: { retries: 3, initialRetryTime: 50 } });
  await producer.connect();
  const app = express().put('/orders/:id', express.json(), async ({ params, body }, response) => {
    const sent = producer.send({ topic: 'orders', messages: [{ key: params.id, value: JSON.stringify(body) }] });
    response.sendStatus(
      await sent.then(
        () => 202,
        () => 503,
      ),
    );
  });
  const server = app.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    stop: () => Promise.all([once(server.close(), 'close'), producer.disconnect()]),
  };
};
