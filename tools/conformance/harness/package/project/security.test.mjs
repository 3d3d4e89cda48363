// Tests the options for TLS, users, ACLs and addresses.
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { describe, test } from 'node:test';
import kafkajs from 'kafkajs';
import { startKafka } from 'milena-kafka';
import { useKafka } from 'milena-kafka/node-test';
import { clientOf, consumerOf, patiently, producerOf, valuesOf } from './clients.mjs';

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs;
const once = { retry: { retries: 0 } };

/** Writes one record with these options of kafkajs. */
async function write(config, topic = 'orders') {
  const producer = clientOf(config, { ...config, ...once }).producer({
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
    ...once,
  });
  try {
    await producer.connect();
    await producer.send({ topic, messages: [{ value: 'x' }] });
  } finally {
    await producer.disconnect();
  }
}

async function adminOf(t, config) {
  const admin = clientOf(config, config).admin();
  t.after(() => admin.disconnect());
  await admin.connect();
  return admin;
}

/** @type {import('milena-kafka').AclOptions[]} */
const acls = [
  { user: 'shop', operations: ['Write'], topic: 'order', prefixed: true },
  { user: 'shop', operations: ['Write'], topic: 'orders-archive', deny: true },
  { user: 'billing', operations: ['Read'], topic: 'orders' },
  { user: 'billing', operations: ['Read'], group: 'billing' },
  { user: 'admin', operations: ['Alter', 'DescribeConfigs'], cluster: true },
];
const topics = ['orders', 'orders-archive', 'prices'];

for (const tls of [false, true, { clientCertificates: true }])
  describe(`a cluster with users, ACLs and tls: ${JSON.stringify(tls)}`, () => {
    const kafka = useKafka({ topics, tls, users: ['shop', 'billing', 'admin'], acls, brokers: 2 });

    test('allows what the ACLs allow, and serves the handle without credentials', async (t) => {
      const consumer = await consumerOf(t, kafka, kafka.kafkajsConfig('billing'));
      await (await producerOf(t, kafka, kafka.kafkajsConfig())).write('paid');
      await kafka.produce('orders', 'seeded');
      await kafka.waitForGroup('billing', { lag: 0, ...patiently });
      assert.deepEqual(consumer.seen, ['paid', 'seeded']);
      await kafka.faults.moveLeader('orders');
      await kafka.faults.restartBroker();
      assert.deepEqual(valuesOf(await kafka.messages('orders')), ['paid', 'seeded']);
    });

    test('denies everything else', async () => {
      for (const [user, topic] of [
        ['billing', 'orders'],
        ['shop', 'prices'],
        ['shop', 'orders-archive'],
      ])
        await assert.rejects(write(kafka.kafkajsConfig(user), topic), /Not authorized to access topics/);
    });

    test('rejects a client without credentials', async () => {
      const { brokers, ssl } = kafka.kafkajsConfig();
      await assert.rejects(write({ brokers, ssl: ssl && { ca: ssl.ca } }));
      assert.deepEqual(await kafka.messages('orders'), []);
    });

    test('restores the ACLs in a reset', async (t) => {
      const admin = await adminOf(t, kafka.kafkajsConfig('admin'));
      const any = {
        resourceType: AclResourceTypes.TOPIC,
        resourcePatternType: ResourcePatternTypes.LITERAL,
        host: '*',
        operation: AclOperationTypes.WRITE,
        permissionType: AclPermissionTypes.ALLOW,
      };
      await admin.createAcls({ acl: [{ ...any, resourceName: 'prices', principal: 'User:shop' }] });
      await admin.deleteAcls({ filters: [{ ...any, resourcePatternType: ResourcePatternTypes.PREFIXED }] });
      await kafka.reset();
      await write(kafka.kafkajsConfig('shop'));
      await assert.rejects(write(kafka.kafkajsConfig('shop'), 'prices'), /Not authorized/);
    });
  });

describe('the options for security and addresses', () => {
  const kafka = useKafka({ topics, tls: true, users: { alice: 'se=cr,et' } });

  test('give a user all three mechanisms, and only with its password', async () => {
    const { sasl, ...config } = kafka.kafkajsConfig('alice');
    for (const mechanism of ['plain', 'scram-sha-256', 'scram-sha-512']) {
      await write({ ...config, sasl: { ...sasl, mechanism } });
      await assert.rejects(
        write({ ...config, sasl: { ...sasl, mechanism, password: 'wrong' } }),
        /authentication failed/,
      );
    }
    assert.throws(() => kafka.clientConfig('bob'), /no user bob; the option users has alice/);
  });

  test('have a CA that a client must trust', async () => {
    await assert.rejects(write({ ...kafka.kafkajsConfig(), ssl: true }), /certificate/);
  });

  test('advertise a host, in a certificate that is valid for it', async (t) => {
    const other = await kafka.fresh({ topics, tls: true, advertisedHost: 'localhost', schemaRegistry: true });
    const { brokers } = await (await adminOf(t, other.kafkajsConfig())).describeCluster();
    assert.deepEqual([brokers[0].host, other.brokers[0].split(':')[0]], ['localhost', 'localhost']);
    assert.equal((await fetch(`${other.schemaRegistryUrl}/subjects`)).status, 200);
  });

  test('number the brokers from 0, and give the topics of clients one replica', async (t) => {
    const options = { brokers: 3, firstBrokerId: 0, dataDir: mkdtempSync('data-') };
    const other = await kafka.fresh({ ...options, topics: ['orders'] });
    const admin = await adminOf(t, other.kafkajsConfig());
    await admin.createTopics({ topics: [{ topic: 'own' }], waitForLeaders: false });
    await other.faults.restartBroker();
    const described = await admin.fetchTopicMetadata({ topics: ['orders', 'own'] });
    const replicasOf = (name) => described.topics.find((topic) => topic.name === name)?.partitions[0].replicas;
    assert.deepEqual(replicasOf('orders')?.sort(), [0, 1, 2]);
    assert.equal(replicasOf('own')?.length, 1);
    await other.stop();
    await assert.rejects(kafka.fresh({ ...options, firstBrokerId: 1 }), /was written with firstBrokerId 0/);
  });

  test('replace the users and ACLs of a data directory', async () => {
    const options = { topics, dataDir: mkdtempSync('data-'), users: { shop: 'a', billing: 'b' } };
    await (await kafka.fresh({ ...options, acls: [acls[0]] })).stop();
    const other = await kafka.fresh({ ...options, users: { shop: 'a' }, acls: [] });
    const { sasl, ...config } = other.kafkajsConfig();
    // Copied first, because kafkajs stores its authenticator, with the credentials, in the object that it gets.
    const removed = { ...sasl, username: 'billing', password: 'b' };
    await assert.rejects(write({ ...config, sasl }), /Not authorized/);
    await assert.rejects(write({ ...config, sasl: removed }), /authentication failed/);
  });

  /** @type {[object, RegExp][]} */
  const invalid = [
    [{ tls: { clientCertificates: true } }, /needs the option users/],
    [{ tls: 'yes' }, /the option tls must be an object/],
    [{ users: { alice: 1 } }, /password of alice must be a string/],
    [{ users: ['a,b'] }, /"a,b" must have 1 to 64 letters/],
    [{ users: ['shop'], acls: [{ ...acls[0], user: 'shpo' }] }, /acls\[0\]: user must be \* or shop, got "shpo"/],
    [{ acls: [{ user: '*', operations: ['Reed'], topic: 'a' }] }, /operation Reed: operation must be one of/],
    [{ acls: [{ user: '*', operations: ['Read'], topic: 'a', group: 'b' }] }, /exactly one of topic, group/],
    [{ advertisedHost: '0.0.0.0' }, /advertisedHost must be an address that clients can connect to/],
    [{ advertisedHost: 'localhost:9092' }, /without a port/],
    [{ host: '192.0.2.1' }, /192\.0\.2\.1/],
    [{ firstBrokerId: 101 }, /firstBrokerId must be an integer from 0 to 90/],
    [{ config: { 'node.id': 0 } }, /node\.id cannot be set here; see the options firstBrokerId/],
  ];
  for (const [options, message] of invalid)
    test(`reject ${JSON.stringify(options)}`, () => assert.rejects(startKafka(options), message));
});
