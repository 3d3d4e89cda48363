import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GROUP_CONFIG_KEYS, SERVER_KEYS, TOPIC_KEYS } from './config-tables';
import type { KeyTable } from './key-definition';
import { parseValue } from './parse-value';
import { resolveServerConfig } from './resolve-server-config';
import { resolveTopicConfig } from './topic-config';

const TABLES: Readonly<Record<string, KeyTable>> = { server: SERVER_KEYS, topic: TOPIC_KEYS, group: GROUP_CONFIG_KEYS };

/** Settings that pass Kafka's check of the single key and that Milena rejects, by reason. */
const REJECTED = {
  'a later check stops Kafka at start': [
    ...['log.roll.ms=-1', 'log.roll.ms=0', 'log.roll.jitter.ms=-1', 'log.retention.ms=0'],
    ...['log.flush.interval.ms=-1', 'log.flush.scheduler.interval.ms=-1'],
    ...['metadata.log.segment.ms=-1', 'metadata.log.segment.ms=0'],
    ...['log.cleaner.dedupe.buffer.size=-1', 'log.cleaner.dedupe.buffer.size=0', 'max.connections.per.ip=0'],
    ...['-1', '0'].map((value) => `sasl.oauthbearer.jwks.endpoint.refresh.ms=${value}`),
  ],
  'no quorum or broker session can last': [
    ...['election', 'fetch', 'request'].map((name) => `controller.quorum.${name}.timeout.ms=0`),
    ...['broker.heartbeat.interval.ms=-1', 'broker.heartbeat.interval.ms=0'],
    ...['broker.session.timeout.ms=-1', 'broker.session.timeout.ms=0'],
  ],
  'every request of one kind would fail': [
    ...['max.connections=0', 'offset.metadata.max.bytes=-1'],
    ...['group.max.session.timeout.ms=-1', 'group.max.session.timeout.ms=0'],
    ...['-1', '0', '2147483647'].map((value) => `default.replication.factor=${value}`),
  ],
};

function resolve(config: Readonly<Record<string, string>>) {
  const entries = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'C', ...config };
  const origin = { source: 'file', place: 'f:1' } as const;
  return resolveServerConfig(Object.entries(entries).map(([key, text]) => ({ key, text, origin })));
}

describe('-1, 0 and the largest value of a numeric key', () => {
  it('are accepted where Kafka accepts them', () => {
    const rejected = readFileSync(join(__dirname, '../testdata/apache-kafka-4.4-special-values.txt'), 'utf8')
      .split('\n')
      .flatMap((line) => {
        const [resource = '', key = '', values] = line.split(' ');
        const definition = TABLES[resource]?.[key];
        if (definition === undefined || values === undefined) return [];
        return values.split(',').flatMap((value) => (parseValue(definition, value).ok ? [] : `${key}=${value}`));
      });
    expect(rejected.sort()).toEqual(Object.values(REJECTED).flat().sort());
  });

  it('have a documented meaning wherever a key accepts -1', () => {
    const undocumented = Object.values(TABLES)
      .flatMap((table) => Object.entries(table))
      .filter(([, { type, idle }]) => ['short', 'int', 'long', 'double'].includes(type) && idle === undefined)
      .filter(([, definition]) => parseValue(definition, '-1').ok && !/-1|negative|or less/i.test(definition.doc));
    expect(undocumented.map(([key]) => key)).toEqual([]);
  });

  it.each(['log.retention.hours', 'log.retention.minutes'])('%s: every negative value means no limit', (key) => {
    const resolved = resolve({ [key]: '-2' });
    expect(resolved.ok && resolveTopicConfig(new Map(), resolved.config).number('retention.ms')).toBe(-1);
  });

  it.each([
    ['log.retention.hours', '0'],
    ['log.retention.minutes', '0'],
    ['replica.lag.time.max.ms', '0'],
    ['replica.lag.time.max.ms', '-1'],
  ])('%s=%s fails startup, as in Kafka', (key, text) => {
    expect(resolve({ [key]: text })).toMatchObject({ ok: false, problems: [{ key }] });
  });

  it('log.retention.hours=0 is accepted when another key overrides it', () => {
    expect(resolve({ 'log.retention.hours': '0', 'log.retention.ms': '1000' }).ok).toBe(true);
  });
});
