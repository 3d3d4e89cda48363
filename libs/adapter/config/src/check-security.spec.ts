import { loadConfig } from './load-config';

const NODE =
  'process.roles=broker,gateway node.id=1 controller.listener.names=CONTROLLER controller.quorum.bootstrap.servers=localhost:9093';
const PUBLISHED = 'listeners=OUT://:9092,INTERNAL://localhost:9094';
const LOCAL = 'listeners=OUT://localhost:9092,INTERNAL://localhost:9094';
const CLEARTEXT = 'sasl.allow.cleartext.credentials=true';
const ISSUER = ['expected.issuer=a', 'expected.audience=b', 'jwks.endpoint.url=file:/keys.json']
  .map((key) => `sasl.oauthbearer.${key}`)
  .join(' ');
const MAP = 'listener.security.protocol.map=CONTROLLER:SSL,INTERNAL:SSL';
const SHIM = `process.roles=zookeeper zookeeper.listeners=ZOOKEEPER://:2181,GRPC://localhost:1 ${MAP},ZOOKEEPER:SASL_PLAINTEXT`;
const SHARED_SASL =
  'listeners=SASL_PLAINTEXT://:9092 security.inter.broker.protocol=SASL_PLAINTEXT sasl.enabled.mechanisms=SCRAM-SHA-256';
const TWO_PORTS = `process.roles=zookeeper zookeeper.listeners=ZOOKEEPER://localhost:2181,ZOOKEEPER_SECURE://:2281,GRPC://localhost:1 ${MAP}`;
const PLAIN = `${LOCAL} ${MAP},OUT:SASL_PLAINTEXT sasl.enabled.mechanisms=PLAIN`;
const USERS = 'listener.name.zookeeper.digest-md5.sasl.jaas.config=Module\trequired\tuser_ann="pencil";';

function problems(keys: string): string {
  const loaded = loadConfig({ environment: {}, hostname: 'kafka-1', overrides: `${NODE} ${keys}`.split(' ') });
  return loaded.ok ? '' : loaded.problems.join('\n');
}

describe('security validation of a configuration', () => {
  it.each([
    `${PUBLISHED} ${MAP},OUT:SSL listener.name.out.ssl.client.auth=required`,
    `${PUBLISHED} ${MAP},OUT:SASL_SSL sasl.enabled.mechanisms=PLAIN`,
    `${PUBLISHED} ${MAP},OUT:PLAINTEXT allow.unauthenticated.network.access=true`,
    `listeners=PLAINTEXT://localhost:9092,INTERNAL://:9094 ${MAP}`,
    `${SHIM} ${USERS}`,
    `${SHARED_SASL} ${MAP}`,
    `${SHARED_SASL} allow.unauthenticated.network.access=true`,
    `${TWO_PORTS},ZOOKEEPER_SECURE:SSL listener.name.zookeeper_secure.ssl.client.auth=required`,
    `${LOCAL} ${MAP},OUT:SASL_PLAINTEXT sasl.enabled.mechanisms=PLAIN`,
    `${LOCAL} ${MAP},OUT:SASL_PLAINTEXT sasl.enabled.mechanisms=OAUTHBEARER ${ISSUER}`,
    `${LOCAL} ${MAP},OUT:SASL_PLAINTEXT sasl.enabled.mechanisms=OAUTHBEARER ${ISSUER.replace('expected.audience=b', 'allow.unverified.audience=true')}`,
    `${PUBLISHED} ${MAP},OUT:SASL_PLAINTEXT sasl.enabled.mechanisms=PLAIN,OAUTHBEARER ${ISSUER} ${CLEARTEXT}`,
    `${PUBLISHED} ${MAP},OUT:SASL_PLAINTEXT sasl.enabled.mechanisms=PLAIN listener.name.out.${CLEARTEXT}`,
    'authorizer.class.name=kafka.security.authorizer.AclAuthorizer',
  ])('accepts %s', (keys) => expect(problems(keys)).toBe(''));

  it.each([
    [`${PUBLISHED} ${MAP},OUT:PLAINTEXT`, /OUT.*unauthenticated clients/],
    [`${PUBLISHED} ${MAP},OUT:SSL ssl.client.auth=requested`, /OUT.*unauthenticated clients/],
    [
      `listeners=PLAINTEXT://localhost:9092,INTERNAL://:9094 ${MAP} inter.service.plaintext=accepted`,
      /INTERNAL.*unauthenticated clients/,
    ],
    [SHARED_SASL, /not with SASL: SASL_PLAINTEXT.*unauthenticated clients/],
    [`listeners=SSL://:9092 security.inter.broker.protocol=SSL ${MAP}`, /SSL.*unauthenticated clients/],
    [
      `listeners=PLAINTEXT://localhost:9092,INTERNAL://:9094 ${MAP} listener.name.internal.ssl.client.auth=none`,
      /INTERNAL.*unauthenticated clients/,
    ],
    [`${MAP},CONTROLLER:SASL_SSL`, /CONTROLLER does not support SASL/],
    ['admin.listeners=GRPC://localhost:1,HTTP://0.0.0.0:2', /HTTP.*unauthenticated clients/],
    [
      `${PUBLISHED} ${MAP},OUT:SASL_PLAINTEXT sasl.enabled.mechanisms=PLAIN`,
      /PLAIN.*unencrypted.*sasl.allow.cleartext.credentials/,
    ],
    [
      `${PUBLISHED} ${MAP},OUT:SASL_PLAINTEXT sasl.enabled.mechanisms=OAUTHBEARER ${ISSUER} allow.unauthenticated.network.access=true`,
      /OAUTHBEARER.*unencrypted/,
    ],
    [`${MAP},HTTP:SASL_PLAINTEXT sasl.enabled.mechanisms=PLAIN ${CLEARTEXT}`, /use HTTP:SASL_SSL/],
    [`${PUBLISHED} ${MAP},OUT:SASL_SSL sasl.enabled.mechanisms=OAUTHBEARER`, /issuer.*audience.*jwks/s],
    [`${PUBLISHED} ${MAP},OUT:TLS`, /the security protocol must be one of/],
    [SHIM, /ZOOKEEPER has no SASL users/],
    [`${SHIM} sasl.jaas.config=Module\trequired\t/*\tuser_ann="pencil"\t*/;`, /ZOOKEEPER has no SASL users/],
    [`${SHIM} ${USERS}user_bob="pen";`, /digest-md5.sasl.jaas.config: .*exactly one login module/],
    [`${PLAIN} sasl.jaas.config=com.example.LdapLoginModule\trequired;`, /sasl.jaas.config: .*custom login module/],
    [`${PLAIN} sasl.jaas.config=ScramLoginModule\trequired\tuser_ann=pencil;`, /only with PlainLoginModule/],
    [TWO_PORTS, /ZOOKEEPER_SECURE needs TLS/],
    [`${TWO_PORTS},ZOOKEEPER_SECURE:SSL`, /ZOOKEEPER_SECURE.*unauthenticated clients/],
    [`${TWO_PORTS},ZOOKEEPER_SECURE:SASL_SSL ${USERS}`, /ZOOKEEPER_SECURE has no SASL users/],
    [`${SHIM} ${USERS} zookeeper.session.require.client.sasl.auth=false`, /ZOOKEEPER.*unauthenticated clients/],
    ['authorizer.class.name=com.example.Mine', /StandardAuthorizer/],
  ])('rejects %s', (keys, reported) => expect(problems(keys)).toMatch(reported));
});

describe('security validation of a schema registry', () => {
  const REGISTRY = 'process.roles=registry sasl.enabled.mechanisms=PLAIN';
  const ON_NETWORK = `${REGISTRY} schema.registry.listeners=HTTP://:8081,GRPC://:9645`;
  const SECURED = 'HTTP:SASL_SSL,GRPC:SASL_SSL';
  const SASL_BROKERS = `${REGISTRY} listener.security.protocol.map=CONTROLLER:SSL,INTERNAL:SASL_SSL`;

  it.each([
    `${ON_NETWORK} ${MAP},${SECURED}`,
    `${REGISTRY} listener.security.protocol.map=${SECURED}`,
    `${SASL_BROKERS} schema.registry.kafka.sasl.jaas.config=Module\trequired\tusername="a"\tpassword="b";`,
  ])('accepts %s', (keys) => expect(problems(keys)).toBe(''));

  it.each([
    [`${ON_NETWORK} ${MAP},GRPC:SASL_SSL`, /HTTP:.*unauthenticated clients/],
    [`${REGISTRY} ${MAP},HTTP:SASL_PLAINTEXT`, /passwords unencrypted/],
    [`${ON_NETWORK} listener.security.protocol.map=${SECURED}`, /on behalf of users.*GRPC:/],
    [`${ON_NETWORK} ${MAP},${SECURED} inter.service.plaintext=accepted`, /on behalf of users.*GRPC:/],
    [SASL_BROKERS, /schema.registry.kafka.sasl.jaas.config: must have username and password/],
  ])('rejects %s', (keys, problem) => expect(problems(keys)).toMatch(problem));
});
