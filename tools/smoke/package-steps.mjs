// The smoke test of milena-kafka. Most steps use a data directory, because systems differ most in their files.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { namesIn, startScript, until, WAIT_MS } from './support.mjs';

/** @import * as milenaKafka from '../../apps/milena-kafka/src/index.ts' */
/** @import * as kafkajs from 'kafkajs' */
/** @typedef {milenaKafka.Kafka & Partial<milenaKafka.KafkaWithSchemaRegistry>} Handle */
/**
 * @typedef {object} Installed
 * @property {string} main The script of the package's command.
 * @property {(cluster: { brokers: readonly string[] }) => kafkajs.Kafka} clientOf
 * @property {<Value>(options: milenaKafka.KafkaOptions, use: (kafka: Handle) => Value | Promise<Value>) => Promise<Value>} withKafka
 */
/** @typedef {(installed: Installed, directory: string) => Promise<void>} Step */

/** @type {(kafka: Handle, topic: string) => Promise<unknown[]>} */
const valuesOf = async (kafka, topic) => (await kafka.messages(topic)).map(({ value }) => value);

/** @type {Step} */
async function producesAndConsumes({ withKafka, clientOf }) {
  const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
  const compressed = codecs.map((codec) => [codec, { config: { 'compression.type': codec }, messages: [codec] }]);
  const topics = { orders: { partitions: 3 }, ...Object.fromEntries(compressed) };
  await withKafka({ brokers: 3, topics }, async (kafka) => {
    for (const codec of codecs) assert.deepEqual(await valuesOf(kafka, codec), [codec]);
    const producer = clientOf(kafka).producer({ idempotent: true });
    const consumer = clientOf(kafka).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    /** @param {string} value */
    const send = (value) => producer.send({ topic: 'orders', messages: [{ partition: 0, value }] });
    const seen = new Set();
    await producer.connect();
    await send('a');
    await kafka.faults.killBroker((await kafka.offsets('orders'))[0]?.leader ?? -1);
    await send('b');
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void seen.add(`${message.value}`) });
    await kafka.waitForGroup('billing', { members: 1, lag: 0, timeout: WAIT_MS });
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
    assert.deepEqual([...seen], ['a', 'b']);
  });
}

/** @type {Step} */
async function restarts({ withKafka }, dataDir) {
  // Windows reserves the names of devices, also before a dot, and drops a dot at the end of a name.
  const topics = ['orders', 'orders.', 'con', 'aux.events', 'nul.', 'x'.repeat(249)];
  const port = await withKafka({ dataDir, brokers: 2, topics }, async (kafka) => {
    for (const topic of topics) await kafka.produce(topic, topic);
    await kafka.faults.restartBroker(1);
    // Where the file system ignores case, this is the same directory.
    const alias = join(dirname(dataDir), dataDir.slice(dirname(dataDir).length).replace('smoke', 'SMOKE'));
    await assert.rejects(kafka.fresh({ dataDir: existsSync(alias) ? alias : dataDir, brokers: 2 }), /is in use/);
    return Number(kafka.brokers[0]?.split(':')[1]);
  });
  await assert.rejects(once(connect(port, '127.0.0.1'), 'connect'), { code: 'ECONNREFUSED' });
  await withKafka({ dataDir, brokers: 2 }, async (kafka) => {
    for (const topic of topics) assert.deepEqual(await valuesOf(kafka, topic), [topic]);
  });
}

/** @type {Step} */
async function deletesTopics({ withKafka }, dataDir) {
  await withKafka({ dataDir }, async (kafka) => {
    for (const value of ['a', 'b', 'c']) {
      await kafka.reset();
      await kafka.produce('orders', value);
      assert.deepEqual(await valuesOf(kafka, 'orders'), [value]);
    }
    await kafka.clock.advance('1h');
    await until('the files of the deleted topics are gone', async () => {
      await kafka.clock.advance('1m');
      return namesIn(join(dataDir, 'node-1'), /^orders-0\./).length === 0;
    });
  });
  await withKafka({ dataDir }, async (kafka) => assert.deepEqual(await valuesOf(kafka, 'orders'), ['c']));
}

/** @type {Step} */
async function separatesTopicsByCase({ withKafka }, dataDir) {
  await withKafka({ dataDir }, async (kafka) => {
    await kafka.produce('orders', 'lower');
    const producing = kafka.produce('Orders', 'upper');
    if (existsSync(join(dataDir, 'NODE-1'))) await assert.rejects(producing, /cannot write to Orders/);
    else await producing;
    await kafka.produce('orders', 'case');
  });
  await withKafka({ dataDir }, async (kafka) => assert.deepEqual(await valuesOf(kafka, 'orders'), ['lower', 'case']));
}

/** @type {Step} */
async function cleansLogs({ withKafka }, dataDir) {
  const config = { 'segment.bytes': 2 ** 20, 'retention.ms': 3_600_000 };
  const topics = { events: { config }, prices: { config: { ...config, 'cleanup.policy': 'compact' } } };
  const messages = Array.from({ length: 40 }, (_, index) => ({
    key: `${index % 2}`,
    value: `${index}`.padEnd(100_000),
  }));
  /** @param {string} topic */
  const segmentsOf = (topic) => namesIn(join(dataDir, 'node-1', `${topic}-0`), /\.log/);
  /** @param {Handle} kafka */
  async function checkCleaned(kafka) {
    assert.deepEqual(await valuesOf(kafka, 'events'), []);
    const offsets = (await kafka.messages('prices')).map(({ offset }) => offset);
    assert.deepEqual(offsets, [38, 39]);
  }
  await withKafka({ dataDir, topics }, async (kafka) => {
    await kafka.produce('events', messages);
    assert.ok(segmentsOf('events').length >= 4, 'segments were not rolled');
    await kafka.produce('prices', messages);
    await kafka.clock.advance('8d');
    await checkCleaned(kafka);
    await until('retention has deleted the files', () => segmentsOf('events').length === 1);
  });
  await withKafka({ dataDir }, checkCleaned);
}

/** @type {Step} */
async function writesSnapshots({ withKafka }, dataDir) {
  const config = {
    'metadata.log.max.record.bytes.between.snapshots': 1,
    'metadata.log.segment.bytes': 1_024,
    'metadata.max.retention.bytes': 0,
  };
  const names = Array.from({ length: 20 }, (_, index) => `t${index}`);
  const snapshots = () => namesIn(join(dataDir, 'node-101', '__cluster_metadata-0'), /^0*[1-9]\d*-\d+\.checkpoint$/);
  await withKafka({ dataDir, config }, async (kafka) => {
    for (const name of names) await kafka.produce(name, name);
    await until('the controller has a snapshot', () => snapshots().length > 0);
  });
  // The second broker is new, and so has to fetch a snapshot.
  await withKafka({ dataDir, config, brokers: 2 }, async (kafka) => {
    for (const name of names) assert.deepEqual(await valuesOf(kafka, name), [name]);
  });
}

/** @type {Step} */
async function decodesWithSchemas({ withKafka }, dataDir) {
  /** @type {Record<string, milenaKafka.NewSchema>} */
  const subjects = {
    avro: { schema: { type: 'record', name: 'Order', fields: [{ name: 'cents', type: 'int' }] } },
    protobuf: { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message Order { int32 cents = 1; }' },
    json: { schemaType: 'JSON', schema: { type: 'object' } },
  };
  const payloads = { avro: [14], protobuf: [0, 8, 7], json: [...Buffer.from('{"cents":7}')] };
  await withKafka({ dataDir, schemaRegistry: { subjects } }, async (kafka) => {
    for (const [subject, payload] of Object.entries(payloads)) {
      const response = await fetch(`${kafka.schemaRegistryUrl}/subjects/${subject}/versions/1`);
      /** @type {{ id: number }} */
      const { id } = JSON.parse(await response.text());
      await kafka.produce('orders', Buffer.of(0, 0, 0, 0, id, ...payload));
    }
  });
  await withKafka({ dataDir, schemaRegistry: true }, async (kafka) =>
    assert.deepEqual(await valuesOf(kafka, 'orders'), [{ cents: 7 }, { cents: 7 }, { cents: 7 }]),
  );
}

/** @type {Step} */
async function commandSurvivesKill({ withKafka, clientOf, main }, directory) {
  const dataDir = join(directory, 'data');
  const seed = join(directory, 'seed.yaml');
  writeFileSync(seed, 'topics:\r\n  orders:\r\n    messages: [seeded]\r\n');
  for (const signal of /** @type {const} */ (['SIGKILL', 'SIGINT'])) {
    const command = await startScript([main, '--port', '0', '--data-dir', dataDir, '--seed', seed]);
    const producer = clientOf({ brokers: command.line.match(/127\.0\.0\.1:\d+/) ?? [] }).producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: signal }] });
    await producer.disconnect();
    await assert.rejects(
      withKafka({ dataDir }, () => {}),
      /is in use/,
    );
    const code = await command.stop(signal);
    // On Windows, every signal that a process sends is a kill.
    if (signal === 'SIGINT' && process.platform !== 'win32') assert.equal(code, 0, command.log());
  }
  await withKafka({ dataDir }, async (kafka) =>
    assert.deepEqual(await valuesOf(kafka, 'orders'), ['seeded', 'SIGKILL', 'SIGINT']),
  );
}

/**
 * Returns the steps by name. Each takes an empty directory.
 * @param {string} project A directory in which milena-kafka and kafkajs are installed.
 * @returns {Record<string, (directory: string) => Promise<void>>}
 */
export function packageSteps(project) {
  const load = createRequire(join(project, 'package.json'));
  /** @type {typeof milenaKafka} */
  const { startKafka } = load('milena-kafka');
  /** @type {typeof kafkajs} */
  const { Kafka, logLevel } = load('kafkajs');
  const retry = { maxRetryTime: 500, retries: 100 };
  /** @type {Installed} */
  const installed = {
    main: join(dirname(load.resolve('milena-kafka')), 'main.js'),
    clientOf: ({ brokers }) =>
      new Kafka({ brokers: [...brokers], logLevel: logLevel.NOTHING, connectionTimeout: 30_000, retry }),
    async withKafka(options, use) {
      const kafka = await startKafka({ log: 'error', ...options });
      try {
        return await use(kafka);
      } finally {
        await kafka.stop();
      }
    },
  };
  const steps = {
    'a client produces and consumes while a broker is killed; all codecs work': producesAndConsumes,
    'a data directory is locked, and has its records after a restart': restarts,
    'a deleted topic can be created again, and its files are removed': deletesTopics,
    'a topic whose name differs only in case does not damage another': separatesTopicsByCase,
    'segments are rolled, deleted and compacted': cleansLogs,
    'metadata snapshots are written, loaded and fetched': writesSnapshots,
    'the schema registry decodes all formats after a restart': decodesWithSchemas,
    'the command serves a seed, and loses nothing when it is killed': commandSurvivesKill,
  };
  return Object.fromEntries(Object.entries(steps).map(([name, step]) => [name, (path) => step(installed, path)]));
}
