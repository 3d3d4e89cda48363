import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { jaasUsers } from '@milena/config-schema';
import { endpointText } from '@milena/model';
import { parseSeed } from '@milena/seed';
import { loadNodeConfig } from '../commands/load-node-config';
import { containerConfig } from './container-config';
import { isOnlyBootstrapServer } from './prepare-container';

const PUBLISHED = join(__dirname, '..', '..', 'test', 'published-configurations');
const variablesOf = (name: string) => parseEnv(readFileSync(join(PUBLISHED, name), 'utf8'));

function load(variables: NodeJS.ProcessEnv, { mounts = ['/'], jaas = '', seed = {} } = {}) {
  const machine = { address: '172.17.0.2', mounts, readFile: (path: string) => (path === '/jaas' ? jaas : undefined) };
  const container = containerConfig(variables, parseSeed(seed), machine);
  const { config } = loadNodeConfig(container.file, container.environment, container.overrides);
  const roles = Object.entries(config.roles).flatMap(([role, isSet]) => (isSet ? role : []));
  const advertised = config.listeners.clients.map((listener) => endpointText(listener.advertised));
  const usersOf = (listener: string) =>
    Object.fromEntries(jaasUsers(config.security(listener).keys('PLAIN').text('sasl.jaas.config')));
  return { ...container, config, roles, advertised, usersOf };
}

describe('the configuration of the development image', () => {
  it('is a whole cluster without variables, for the host and for other containers', () => {
    expect(load({})).toMatchObject({
      roles: ['controller', 'broker', 'gateway', 'registry'],
      advertised: ['localhost:9092', '172.17.0.2:19092'],
    });
  });

  it.each([{}, { KAFKA_LISTENERS: 'PLAINTEXT://:9092' }])(
    'retains its own listener beside another host port: %j',
    (more) => {
      const { config, advertised } = load({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:29092', ...more });
      const ports = config.listeners.clients.map(({ bind }) => bind.port);
      expect({ advertised, ports, peer: config.listeners.peer?.name }).toEqual({
        advertised: ['localhost:29092', '172.17.0.2:19092'],
        ports: [9092, 19092],
        peer: 'INTERNAL',
      });
    },
  );

  it('with roles listens at an advertised port, also at that of the controller', () => {
    const { config } = load({
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9093',
      KAFKA_NUM_PARTITIONS: '',
    });
    expect({ client: config.listeners.peer?.bind, controller: config.quorum.bootstrap }).toEqual({
      client: { host: '', port: 9093 },
      controller: [{ host: 'localhost', port: 9094 }],
    });
  });

  it.each(readdirSync(PUBLISHED).filter((name) => name.endsWith('.vars')))('accepts %s, and adds no role', (name) => {
    const { roles, config } = load(variablesOf(name));
    expect(roles.filter((role) => role === 'gateway' || role === 'registry')).toEqual([]);
    expect(config.server.isGiven('group.disconnected.member.timeout.ms')).toBe(false);
  });

  it('adds a registry for the schemas of a seed file', () => {
    const seed = { schemaRegistry: { subjects: { a: { schema: '"int"' } } } };
    expect(load(variablesOf('bitnami.vars'), { seed }).roles).toContain('registry');
  });

  it('ignores the leftovers of KRaft in ZooKeeper mode, as Kafka does', () => {
    const variables = {
      ...variablesOf('confluent-kraft.vars'),
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_PROCESS_ROLES: '',
      KAFKA_CONTROLLER_LISTENER_NAMES: '',
    };
    expect(load(variables).config.zookeeper?.connect).toBe('zookeeper:2181');
  });

  it.each([
    [['/', '/tmp'], '/var/lib/kafka/data'],
    [['/', '/var/lib/kafka'], '/var/lib/kafka/data'],
    [['/', '/bitnami'], '/bitnami/kafka/data'],
    [['/', '/bitnami/kafka/config'], '/var/lib/kafka/data'],
    [['/', '/tmp/kraft-combined-logs'], '/tmp/kraft-combined-logs'],
  ])('with the mounts %j stores data in %s', (mounts, directory) => {
    expect(load({}, { mounts }).config.dataDirs).toEqual([directory]);
  });
});

describe('SASL in the development image', () => {
  const SASL = {
    KAFKA_LISTENERS: 'SASL_PLAINTEXT://:9092,OTHER://:9094',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'OTHER',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OTHER:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  };
  const WITH_FILE = {
    ...SASL,
    KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
    KAFKA_OPTS: '-Xmx1g -Djava.security.auth.login.config=/jaas',
  };
  const plain = (options: string) => `org.apache.kafka.common.security.plain.PlainLoginModule required ${options};`;
  const jaas = `KafkaServer { ${plain('username=a password=b user_a=b')} }; other.KafkaServer { ${plain('user_c=d')} };`;

  it("takes each listener's users from the JAAS file", () => {
    const { usersOf, login, warnings } = load(WITH_FILE, { jaas });
    expect({ first: usersOf('SASL_PLAINTEXT'), other: usersOf('OTHER'), login, warnings }).toEqual({
      first: { a: 'b' },
      other: { c: 'd' },
      login: { mechanism: 'PLAIN', module: plain('username=a password=b user_a=b') },
      warnings: [expect.stringContaining('CONTROLLER runs without SASL')],
    });
  });

  it('prefers a config to the file', () => {
    const variables = { ...WITH_FILE, KAFKA_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG: plain('user_x=y') };
    expect(load(variables, { jaas }).usersOf('SASL_PLAINTEXT')).toEqual({ x: 'y' });
  });

  it("takes users from Bitnami's variables", () => {
    const { usersOf, scramUsers } = load({ ...SASL, KAFKA_CLIENT_USERS: 'a,b', KAFKA_CLIENT_PASSWORDS: '1,2' });
    expect(usersOf('OTHER')).toEqual({ a: '1', b: '2' });
    expect(scramUsers).toHaveLength(4);
  });

  it.each([
    [{ KAFKA_OPTS: '-Djava.security.auth.login.config=/missing' }, '/missing, which does not exist'],
    [{ KAFKA_OPTS: '-Djava.security.auth.login.config=/jaas' }, 'JAAS file /jaas: expected'],
    [{ KAFKA_CLIENT_USERS: 'a,b', KAFKA_CLIENT_PASSWORDS: '1' }, 'must have as many items'],
  ])('rejects %j', (variables, message) => expect(() => load(variables, { jaas: 'A {' })).toThrow(message));
});

describe('a dynamic controller', () => {
  it.each([
    ['controller-1:9093', true],
    ['localhost:9093', true],
    ['controller-0:9093', false],
    ['localhost:9094', false],
    ['controller-1:9093,controller-2:9093', false],
  ])('with the bootstrap servers %s founds a quorum: %s', (servers, expected) => {
    const { config } = load({
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'controller',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_LISTENERS: 'CONTROLLER://:9093',
      KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: servers,
    });
    expect(isOnlyBootstrapServer(config, 'controller-1')).toBe(expected);
  });
});
