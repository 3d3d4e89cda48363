import { STANDARD_AUTHORIZER } from '@milena/config';
import { reportText } from '../finding';
import { convertConfig } from './convert-config';

function convert(properties: Readonly<Record<string, string>>) {
  const node = { nodeId: 1, isBroker: true, isController: false, metadataDir: '/a', dataDirs: ['/a'], file: 'kafka' };
  const converted = convertConfig(
    { ...node, zookeeperConnect: 'zk', properties: new Map(Object.entries(properties)) },
    new Map([[1, { host: 'one', port: 9093 }]]),
    3,
  );
  return { properties: Object.fromEntries(converted.properties), report: reportText(converted.findings) };
}

it("makes a broker with Kafka's defaults a combined node with the same listener, directory and ACLs", () => {
  const authorizer = { 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' };
  const { properties, report } = convert({
    'broker.id': '1',
    'zookeeper.connect': 'zk',
    'vendor.key': 'x',
    ...authorizer,
  });
  expect(properties).toMatchObject({
    'node.id': '1',
    'process.roles': 'broker,controller',
    'controller.quorum.voters': '1@one:9093',
    'log.dirs': '/a',
    listeners: 'PLAINTEXT://:9092,CONTROLLER://one:9093',
    'authorizer.class.name': STANDARD_AUTHORIZER,
  });
  expect(Object.keys(properties).join()).not.toMatch(/zookeeper|broker\.id|vendor/);
  expect(report).toMatch(/^NOTE.*vendor\.key.*\n$/);
});

it('secures the controller listener like the inter-broker listener', () => {
  const { properties } = convert({
    'inter.broker.listener.name': 'PEER',
    'listener.security.protocol.map': 'PEER:SASL_SSL',
    'listener.name.peer.ssl.keystore.location': '/peer.jks',
  });
  expect(properties['listener.security.protocol.map']).toBe('PEER:SASL_SSL,CONTROLLER:SSL');
  expect(properties['listener.name.controller.ssl.keystore.location']).toBe('/peer.jks');
});

it('retains unsupported security settings, so that the validation of the file blocks the adoption', () => {
  const security = { 'authorizer.class.name': 'com.example.Authorizer', 'ssl.vendor.crl': '/revoked' };
  expect(convert(security).properties).toMatchObject(security);
});

it("leaves tiered storage off, because Kafka's plugin is not Milena's object store", () => {
  const { properties, report } = convert({ 'remote.log.storage.system.enable': 'true' });
  expect(Object.keys(properties)).not.toContain('remote.log.storage.system.enable');
  expect(report).toMatch(/^NOTE.*remote\.log\.storage\.url/);
});
