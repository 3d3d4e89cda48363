import {
  jaasLoginModule,
  jaasSslOptions,
  jaasUsers,
  unsupportedSecurity,
  type ConfigProblem,
  type ServerConfig,
} from '@milena/config-schema';
import { endpointText, type Endpoint } from '@milena/model';
import { protocolMap, SECURITY_PROTOCOLS, type ListenerSecurity } from './listener-security';
import type { NodeConfig } from './node-config';
import { registryKafkaConfig } from './registry-kafka-config';
import { servicesUseTls } from './service-security';

type Key = Parameters<ServerConfig['origin']>[0];
type Finding = readonly [key: Key, message: string];

/**
 * The class name of Kafka's authorizer for ZooKeeper mode. In Milena it selects the same authorizer in both modes, so a
 * migration to KRaft need not change the key.
 */
const ACL_AUTHORIZER = 'kafka.security.authorizer.AclAuthorizer';

/** The class name of Kafka's authorizer for KRaft mode. */
export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'];
const LOGIN_MODULES = ['PlainLoginModule', 'ScramLoginModule', 'OAuthBearerLoginModule', 'DigestLoginModule'];
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[?::1\]?)$/;
const MAP = 'listener.security.protocol.map';

/**
 * Finds settings that would leave the node less secure than its configuration suggests. Keystores and other files are
 * checked later, when the node starts.
 */
export function securityProblems(config: NodeConfig): readonly ConfigProblem[] {
  const { server } = config;
  const checks = [nodeFindings, serviceListenerFindings, clientListenerFindings, registryFindings];
  return checks
    .flatMap((check) => [...check(config)])
    .map(([key, message]) => ({
      key,
      message,
      origin: server.isGiven(key) ? server.origin(key) : undefined,
    }));
}

function* nodeFindings({ server }: NodeConfig): Iterable<Finding> {
  for (const [name, protocol] of protocolMap(server))
    if (!SECURITY_PROTOCOLS.some((each) => each === protocol))
      yield [MAP, `${name}:${protocol}: the security protocol must be one of ${SECURITY_PROTOCOLS.join(', ')}`];
  const authorizer = server.string('authorizer.class.name');
  const supported = [STANDARD_AUTHORIZER, ACL_AUTHORIZER];
  if (![...supported, ''].includes(authorizer)) yield ['authorizer.class.name', `must be ${supported.join(' or ')}`];
}

function* serviceListenerFindings(config: NodeConfig): Iterable<Finding> {
  const { server, listeners, security, serviceListeners } = config;
  const peerName = server.string('inter.broker.listener.name').toUpperCase();
  const named = serviceListeners.filter((name) => protocolMap(server).has(name)).map(security);
  for (const { name, hasSasl } of [...named, security('MONITOR')])
    if (hasSasl && name !== peerName) yield [MAP, `the listener ${name} does not support SASL; use ${name}:SSL`];
  if (new Set(named.map(({ name }) => servicesUseTls(config, name))).size > 1)
    yield [MAP, `the listeners ${serviceListeners.join(' and ')} must both use TLS, or neither`];
  for (const own of [listeners.controller, listeners.peer]) {
    if (own === undefined) continue;
    if (servicesUseTls(config, own.name) && server.string('inter.service.plaintext') === 'refused') continue;
    const { hasSasl, clientAuth } = security(own.name);
    // A listener that is open to Kafka clients too is reported by ofClients.
    if (own === listeners.peer && !hasSasl && clientAuth !== 'required') continue;
    for (const [key, message] of unauthenticatedAccessFindings(server, own.name, own.bind))
      yield [
        key,
        hasSasl ? `brokers authenticate each other with TLS certificates, not with SASL: ${message}` : message,
      ];
  }
}

function* clientListenerFindings({
  server,
  listeners,
  endpoints: { admin, zookeeper, registry },
  security,
}: NodeConfig): Iterable<Finding> {
  if (zookeeper?.secureClient !== undefined && !security('ZOOKEEPER_SECURE').hasTls)
    yield [MAP, 'the listener ZOOKEEPER_SECURE needs TLS; add ZOOKEEPER_SECURE:SSL or ZOOKEEPER_SECURE:SASL_SSL'];
  const ofShim = { ZOOKEEPER: zookeeper?.client, ZOOKEEPER_SECURE: zookeeper?.secureClient };
  const ofApis = [admin, registry].flatMap((api) => Object.entries({ GRPC: api?.grpc, HTTP: api?.http }));
  const others = [...ofApis, ...Object.entries(ofShim)];
  for (const [name, bind] of [...listeners.clients.map(({ name, bind }) => [name, bind] as const), ...others]) {
    if (bind === undefined) continue;
    const listener = security(name);
    const isZookeeper = Object.values(ofShim).includes(bind);
    if (listener.hasSasl)
      yield* isZookeeper
        ? digestUserFindings(listener)
        : [...saslFindings(listener), ...cleartextCredentialFindings(listener, bind)];
    const needsLogin =
      listener.hasSasl && (!isZookeeper || server.boolean('zookeeper.session.require.client.sasl.auth'));
    if (!needsLogin && listener.clientAuth !== 'required') yield* unauthenticatedAccessFindings(server, name, bind);
    if (listener.hasSasl && !listener.hasTls && ofApis.some(([, each]) => each === bind))
      yield [MAP, `clients would send their passwords unencrypted; use ${name}:SASL_SSL`];
  }
}

function* registryFindings(config: NodeConfig): Iterable<Finding> {
  const { server, security, serviceListeners, endpoints } = config;
  if (endpoints.registry === undefined) return;
  const { listener, sasl } = registryKafkaConfig(config);
  if (sasl !== undefined && (sasl.username === '' || sasl.password === ''))
    yield [
      'schema.registry.kafka.sasl.jaas.config',
      `must have username and password, because the brokers' listener ${listener.name} uses SASL`,
    ];
  const { hasSasl, clientAuth } = security('GRPC');
  // A listener that is open to users too is reported by clientListenerFindings.
  if (!hasSasl && clientAuth !== 'required') return;
  if (serviceListeners.some((name) => security(name).hasTls) && server.string('inter.service.plaintext') === 'refused')
    return;
  for (const [key, message] of unauthenticatedAccessFindings(server, 'GRPC', endpoints.registry.grpc))
    yield [key, `gateways act on behalf of users, and authenticate only if services use TLS: ${message}`];
}

function* unauthenticatedAccessFindings(server: ServerConfig, name: string, bind: Endpoint): Iterable<Finding> {
  const key = 'allow.unauthenticated.network.access';
  if (LOOPBACK.test(bind.host) || server.boolean(key)) return;
  yield [
    key,
    `${name}://${endpointText(bind)} would accept unauthenticated clients from the network; secure the listener (see milena init), bind it to localhost, or set this config to true`,
  ];
}

function* digestUserFindings({ name, keys }: ListenerSecurity): Iterable<Finding> {
  if (jaasUsers(keys('DIGEST-MD5').text('sasl.jaas.config')).size === 0)
    yield [
      MAP,
      `the listener ${name} has no SASL users; define them as user_NAME="PASSWORD" in listener.name.${name.toLowerCase()}.digest-md5.sasl.jaas.config`,
    ];
}

function* cleartextCredentialFindings({ name, hasTls, keys }: ListenerSecurity, bind: Endpoint): Iterable<Finding> {
  const key = 'sasl.allow.cleartext.credentials';
  if (hasTls || LOOPBACK.test(bind.host) || keys().boolean(key)) return;
  for (const mechanism of keys().list('sasl.enabled.mechanisms'))
    if (mechanism === 'PLAIN' || mechanism === 'OAUTHBEARER')
      yield [
        'sasl.enabled.mechanisms',
        `${mechanism} sends credentials unencrypted to ${name}://${endpointText(bind)}; use ${name}:SASL_SSL, bind the listener to localhost, or set ${key}=true`,
      ];
}

function* loginModuleFindings(listener: string, mechanism: string, keys: ServerConfig): Iterable<Finding> {
  const key = 'sasl.jaas.config';
  const className = jaasLoginModule(keys.text(key))?.name.split('.').at(-1);
  if (className === undefined) return;
  if (!LOGIN_MODULES.includes(className))
    yield [
      key,
      `names a custom login module for ${mechanism} on the listener ${listener}; Milena cannot load Java classes`,
    ];
  else if (mechanism === 'PLAIN' && className !== 'PlainLoginModule' && jaasUsers(keys.text(key)).size > 0)
    yield [key, `can define PLAIN users for the listener ${listener} only with PlainLoginModule`];
}

/** Checks the mechanisms of a SASL listener, and the keys that OAUTHBEARER requires. */
export function* saslFindings({ name, keys }: ListenerSecurity): Iterable<Finding> {
  const key = 'sasl.enabled.mechanisms';
  const mechanisms = keys().list(key);
  if (mechanisms.length === 0 || mechanisms.some((each) => !MECHANISMS.includes(each)))
    yield [key, `must list one or more of ${MECHANISMS.join(', ')} for the listener ${name}`];
  for (const mechanism of mechanisms) yield* loginModuleFindings(name, mechanism, keys(mechanism));
  if (!mechanisms.includes('OAUTHBEARER')) return;
  const tokens = keys('OAUTHBEARER');
  for (const [option, value] of jaasSslOptions(tokens.text('sasl.jaas.config'))) {
    const problem = unsupportedSecurity(option, value);
    if (problem !== undefined) yield ['sasl.jaas.config', `the option ${option} for the listener ${name} ${problem}`];
  }
  const required = `is required for OAUTHBEARER on the listener ${name}`;
  if (!tokens.text('sasl.oauthbearer.expected.issuer')) yield ['sasl.oauthbearer.expected.issuer', required];
  const waiver = 'sasl.oauthbearer.allow.unverified.audience';
  if (tokens.list('sasl.oauthbearer.expected.audience').length === 0 && !tokens.boolean(waiver))
    yield ['sasl.oauthbearer.expected.audience', `${required}, unless ${waiver} is true`];
  const url = tokens.string('sasl.oauthbearer.jwks.endpoint.url') ?? '';
  // Node 20.8, on which milena-kafka runs, has no URL.parse.
  const { protocol, hostname } = URL.canParse(url) ? new URL(url) : { protocol: '', hostname: '' };
  if (protocol !== 'https:' && protocol !== 'file:' && !(protocol === 'http:' && LOOPBACK.test(hostname)))
    yield [
      'sasl.oauthbearer.jwks.endpoint.url',
      `must be an https: or file: URL, or an http: URL with a loopback host, for the listener ${name}`,
    ];
}
