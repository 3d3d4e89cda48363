import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { resolveServerConfig, serverKey } from '@milena/config-schema';
import { reportText } from '../finding';
import { convertConfig } from './convert-config';
import { defaultFindings, kafkaMajorVersion } from './kafka-defaults';
import type { KafkaNode } from './kafka-node';

/** The lines of the fixture: the Kafka versions in which a key has a default, which is empty if there is none. */
const KAFKA_DEFAULTS = readFileSync(join(__dirname, '../../testdata/apache-kafka-defaults.txt'), 'utf8')
  .split('\n')
  .flatMap((line) => {
    const [, versions, key = '', value = ''] = /^([\d.,]+) ([^=]+)=(.*)$/.exec(line) ?? [];
    return versions === undefined ? [] : [{ versions: versions.split(','), key, value }];
  });

/** Keys whose default Kafka derives from other keys, so that its text says nothing. convert-config.spec.ts covers them. */
const CONVERTED = [
  'node.id',
  'log.dirs',
  'listeners',
  'advertised.listeners',
  'listener.security.protocol.map',
  'inter.broker.listener.name',
];

/** Keys that affect only tiered topics, which cannot be adopted. */
const OF_TIERING = /^remote\.log\.|\.tiered\./;

function nodeWith(properties: Readonly<Record<string, string>> = {}): KafkaNode {
  const roles = { isBroker: true, isController: true, zookeeperConnect: undefined };
  const files = { metadataDir: '/a', dataDirs: ['/a'], file: 'kafka' };
  return { nodeId: 1, ...roles, ...files, properties: new Map(Object.entries(properties)) };
}

function adopt(node: KafkaNode, version: 3 | 4) {
  const { properties, findings } = convertConfig(node, new Map(), version);
  const ofDefaults = defaultFindings([node], version, (each, key) => each.properties.has(key));
  return { properties, report: reportText([...findings, ...ofDefaults]) };
}

it.each(['2.8', '3.3', '3.6', '3.9', '4.0', '4.4'])('carries over or reports every default of Kafka %s', (version) => {
  const { properties, report } = adopt(nodeWith(), version < '4' ? 3 : 4);
  const defaults = KAFKA_DEFAULTS.filter(({ versions }) => versions.includes(version));
  expect(defaults.length).toBeGreaterThan(200);
  const unnoticed = defaults.filter(({ key, value }) => {
    const own = serverKey(key);
    if (own === undefined || own.idle !== undefined || own.scope === 'zookeeper mode') return false;
    if (OF_TIERING.test(key) || CONVERTED.includes(key) || report.includes(` ${key} changes `)) return false;
    return (properties.get(key) ?? own.default ?? '') !== value;
  });
  expect(unnoticed).toEqual([]);
});

it('knows every key of Kafka 4.4, also the internal ones', () => {
  const origin = { source: 'file', place: 'kafka' } as const;
  const defaults = KAFKA_DEFAULTS.filter(({ versions }) => versions.includes('4.4'));
  const resolved = resolveServerConfig(defaults.map(({ key, value }) => ({ key, text: value, origin })));
  const problems = resolved.ok ? [] : resolved.problems;
  expect(problems.filter(({ message }) => message.startsWith('unknown key')).map(({ key }) => key)).toEqual([]);
});

it('keeps accepting future timestamps and many connections of one address, and reports that', () => {
  const { properties, report } = adopt(nodeWith(), 3);
  expect(properties.get('log.message.timestamp.after.max.ms')).toBe('9223372036854775807');
  expect(properties.get('max.connections.per.ip')).toBe('2147483647');
  expect(report).toContain("max.connections.per.ip keeps Kafka's default (2147483647)");
});

it("neither replaces nor reports a value of Kafka's file", () => {
  const { properties, report } = adopt(nodeWith({ 'max.connections': '7', 'broker.heartbeat.interval.ms': '900' }), 4);
  expect(properties.get('max.connections')).toBe('7');
  expect(report).not.toMatch(/max\.connections |heartbeat/);
});

it("converts Kafka 3's limit on the timestamp difference, unless a newer key replaces it", () => {
  const limits = { 'log.message.timestamp.difference.max.ms': '5000', 'log.message.timestamp.before.max.ms': '9000' };
  const { properties, report } = adopt(nodeWith(limits), 3);
  expect(properties.get('log.message.timestamp.after.max.ms')).toBe('5000');
  expect(properties.get('log.message.timestamp.before.max.ms')).toBe('9000');
  expect(report).not.toContain('difference');
});

it('takes a cluster for Kafka 3 in ZooKeeper mode and up to metadata.version 3.9-IV0', () => {
  const versionAt = (level: number) => kafkaMajorVersion({ features: new Map([['metadata.version', level]]) });
  expect(kafkaMajorVersion({ features: new Map() })).toBe(3);
  expect([21, 22].map(versionAt)).toEqual([3, 4]);
});
