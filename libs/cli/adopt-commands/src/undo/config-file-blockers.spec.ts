import { propertiesText } from '@milena/config';
import { replaceFile } from '@milena/log-store';
import { createMemoryDisk } from '@milena/platform/testing';
import type { AdoptionPlan } from '../plan/adoption-plan';
import { convertConfig } from '../plan/convert-config';
import { readKafkaNodes } from '../plan/kafka-node';
import { configFileBlockers } from './config-file-blockers';

const JAAS = 'listener.name.client.plain.sasl.jaas.config';
const KAFKA = {
  'broker.id': '1',
  'zookeeper.connect': 'zk:2181',
  listeners: 'SSL://:9092,CLIENT://:9094',
  'listener.security.protocol.map': 'SSL:SSL,CLIENT:SASL_SSL',
  'inter.broker.listener.name': 'SSL',
  'listener.name.ssl.ssl.truststore.location': '/ca.jks',
  'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
  'super.users': 'User:admin;User:former',
  [JAAS]: 'PlainLoginModule required user_alice="old-secret" user_former="x";',
};

/** Adopts KAFKA, and then changes both files. */
async function blockers(inMilena: Record<string, string>, inKafka: Record<string, string> = {}, files = ['/kafka']) {
  const disk = createMemoryDisk({});
  disk.makeDirectory('/plan');
  await replaceFile(disk, '/kafka', propertiesText(KAFKA));
  const nodes = readKafkaNodes(disk, ['/kafka']);
  const { properties } = convertConfig(nodes[0]!, new Map([[1, { host: 'one', port: 9093 }]]), 3);
  await replaceFile(
    disk,
    '/plan/node-1.properties',
    propertiesText({ ...Object.fromEntries(properties), ...inMilena }),
  );
  await replaceFile(disk, '/kafka', propertiesText({ ...KAFKA, ...inKafka }));
  const plan = { kafkaMajorVersion: 3 } as AdoptionPlan;
  return [...configFileBlockers(disk, { plan, planDir: '/plan', files }, nodes)];
}

it('accepts what the adoption has converted, and keys that affect neither records nor access', async () => {
  expect(await blockers({ 'log.cleaner.threads': '4', 'ssl.keystore.location': '/node.pem' })).toEqual([]);
});

it.each([
  ['log.retention.hours', '-1'],
  ['log.retention.bytes', '1000'],
  ['log.cleanup.policy', 'compact'],
  ['offsets.retention.minutes', '99999'],
  ['min.insync.replicas', '2'],
  ['super.users', 'User:admin'],
  ['allow.everyone.if.no.acl.found', 'false'],
  ['listener.name.ssl.ssl.truststore.location', '/new-ca.jks'],
  [JAAS, 'PlainLoginModule required user_alice="new-secret";'],
])("blocks a changed %s until Kafka's file has it too", async (key, value) => {
  const found = await blockers({ [key]: value });
  expect(found).toEqual([expect.stringContaining(`${key} differs`)]);
  expect(found.join()).not.toContain('secret');
  expect(await blockers({ [key]: value }, { [key]: value })).toEqual([]);
});

it('blocks a listener that Milena has closed or secured', async () => {
  const changed = [expect.stringContaining('the listener CLIENT differs')];
  expect(await blockers({ listeners: 'SSL://:9092' })).toEqual(changed);
  expect(await blockers({}, { 'listener.security.protocol.map': 'SSL:SSL,CLIENT:PLAINTEXT' })).toEqual(changed);
});

it("needs Kafka's file of each node", async () => {
  expect(await blockers({}, {}, [])).toEqual([expect.stringContaining('add --config')]);
});
