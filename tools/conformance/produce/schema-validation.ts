import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { adminCallers } from '../harness/clients/admin-callers.ts';
import type { AdminCall, AdminRequest } from '../harness/clients/admin-messages.ts';
import { startLineProducer, type LineProducer } from '../harness/clients/line-producer.ts';
import { monitorPage, valueOf } from '../harness/clients/metrics-page.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { kafkaClassPath, python } from '../harness/prerequisites.ts';
import { expect, until } from '../harness/process.ts';
import { registryCalls } from '../harness/schema-registry.ts';

export const title =
  'the leader rejects unregistered schema ids from Java, librdkafka and the gateway, and producers outlast a paused registry';
export const needs = ['python', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const TOPIC = 'orders';
const client = (name: string) => join(import.meta.dirname, '../harness/clients', name);

interface Context {
  cluster: Cluster;
  producers: readonly LineProducer[];
  /** Registers a new schema, and returns its id. */
  register: (subject: string) => Promise<number>;
  call: AdminCall;
}

/** Sends values with these schema ids, and expects ascending offsets. */
async function expectAppended({ name, send }: LineProducer, when: string, ...ids: (number | '/')[]) {
  const result = await send(TOPIC, ...ids);
  const offsets = result.split('\t').map(Number);
  expect(
    offsets.every((each, index) => each > (offsets[index - 1] ?? -1)),
    `${name} ${when}: ${result}`,
  );
}

async function checkRejections({ producers, register, call }: Context) {
  const foreign = await register('other-value');
  for (const producer of producers) {
    const id = await register(`${TOPIC}-value`);
    await expectAppended(producer, 'with an id that was just registered', id);
    const results = (await producer.send(TOPIC, id, foreign, id)).split('\t');
    // confluent-kafka-python reports the error of the batch for each record.
    const ofBatch = /it was part of a batch/;
    const expected =
      producer.name === 'Java'
        ? [ofBatch, new RegExp(`InvalidRecordException: schema id ${foreign} of the value is not registered`), ofBatch]
        : [/INVALID_/, /INVALID_RECORD/, /INVALID_/];
    const isExpected = expected.every((pattern, index) => pattern.test(results[index]!));
    expect(isExpected, `${producer.name} with the id of another subject: ${results.join('\n')}`);
    await expectAppended(producer, 'after a rejection', id);
  }
  const produceAtGateway = async (
    record: NonNullable<AdminRequest<'RecordService/ProduceRecords'>['records']>[number],
  ) => (await call('RecordService/ProduceRecords', { parent: `topics/${TOPIC}`, records: [record] })).results![0]!;
  const text = await produceAtGateway({ value: 'plain text' }).then(JSON.stringify, String);
  expect(text.includes('does not begin with a schema id'), `text through the gateway: ${text}`);
  const tombstone = await produceAtGateway({ key: 'deleted' });
  expect(tombstone!.offset !== undefined, `a tombstone through the gateway: ${JSON.stringify(tombstone)}`);
}

/** Each producer in turn has its first batch fail while later ones are in flight, and the other keeps producing. */
async function checkPausedRegistry({ cluster, producers, register }: Context, known: number) {
  const registry = cluster.ids('registry')[0]!;
  async function deferred() {
    let sum = 0;
    for (const id of cluster.ids('broker')) {
      const { text } = await monitorPage(cluster.monitor('broker', id), '/metrics');
      sum += valueOf(text, 'milena_schema_validation_rejected_batches_total', { reason: 'unavailable' }) ?? 0;
    }
    return sum;
  }
  for (const [waiting, other] of [producers, producers.toReversed()]) {
    const unknown = await register(`${TOPIC}-value`);
    const before = await deferred();
    cluster.signal('registry', registry, 'SIGSTOP');
    const resumed = until('a retriable error', 60_000, async () => (await deferred()) > before)
      .then(() => expectAppended(other!, 'with a known id while the registry is paused', known))
      .finally(() => cluster.signal('registry', registry, 'SIGCONT'));
    await Promise.all([resumed, expectAppended(waiting!, 'across a pause', unknown, '/', known, '/', known)]);
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = ['schema.validation.lookup.timeout.ms=2000'];
  // With one broker, all services would share a process.
  const cluster = await startCluster({ controllers: 1, brokers: 2, gateways: 1, registries: 1, set });
  const { bootstrap } = cluster;
  const java = ['-Xmx128m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), client('SchemaIdProducer.java')];
  const producers = [
    startLineProducer('librdkafka', python(), [client('schema_id_producer.py'), bootstrap]),
    startLineProducer('Java', 'java', [...java, bootstrap]),
  ];
  const create = (config: string) => createTopic(bootstrap, TOPIC, { partitions: 1, configs: [config] });
  let count = 0;
  async function register(subject: string) {
    const schema = JSON.stringify({ type: 'record', name: 'Order', doc: `${(count += 1)}`, fields: [] });
    const { status, body } = await registryCalls(cluster)<{ id: number }>('POST', `/subjects/${subject}/versions`, {
      schema,
    });
    expect(status === 200, `registering a schema: ${JSON.stringify(body)}`);
    return body.id;
  }
  try {
    const strategy = 'confluent.value.subject.name.strategy=io.confluent.kafka.serializers.subject.OtherStrategy';
    const rejection = await create(strategy).then(() => 'none', String);
    expect(rejection.includes('TopicNameStrategy'), `the error for an unknown strategy: ${rejection}`);
    await create('confluent.value.schema.validation=true');
    const known = await register(`${TOPIC}-value`);
    const call = adminCallers['JSON over HTTP']({
      http: cluster.listener('gateway', cluster.ids('gateway')[0]!, 'HTTP'),
    });
    const context = { cluster, producers, register, call };
    await checkRejections(context);
    await checkPausedRegistry(context, known);
    await cluster.kill9('registry', cluster.ids('registry')[0]!);
    for (const producer of producers) await expectAppended(producer, 'without a registry', known);
    note('both clients got INVALID_RECORD, retried in order across a pause, and wrote known ids without a registry');
  } finally {
    for (const { stop } of producers) stop();
    await cluster.stop();
  }
}
