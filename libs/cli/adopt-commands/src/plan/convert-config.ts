import { STANDARD_AUTHORIZER } from '@milena/config';
import { serverKey, unsupportedSecurity } from '@milena/config-schema';
import { endpointText, type Endpoint } from '@milena/model';
import { note, type Finding } from '../finding';
import type { KafkaMajorVersion } from './adoption-plan';
import { carriedOverDefaults } from './kafka-defaults';
import { listItems, type KafkaNode } from './kafka-node';

const CONTROLLER = 'CONTROLLER';
const PROTOCOL_MAP = 'listener.security.protocol.map';
const TIMESTAMP_DIFFERENCE = 'log.message.timestamp.difference.max.ms';
/** In Kafka, this key enables a plugin, whose settings do not tell Milena where an object store is. */
const TIERING = 'remote.log.storage.system.enable';
const KAFKA_PROTOCOL_MAP = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL';
const ZOOKEEPER_AUTHORIZERS = ['kafka.security.authorizer.AclAuthorizer', 'kafka.security.auth.SimpleAclAuthorizer'];
/** Keys of ZooKeeper mode, and those of Kafka 2.x that `listeners` replaces. */
const REPLACED_KEY =
  /^(zookeeper\.|password\.encoder\.|broker\.id($|\.)|reserved\.broker\.max\.id$|(advertised\.)?(host\.name|port)$)/;

/** The new configuration of a node. */
export interface ConvertedConfig {
  readonly properties: ReadonlyMap<string, string>;
  readonly findings: readonly Finding[];
}

/**
 * Converts Kafka's configuration of a node. `controllers` are the new voters by id if the source is ZooKeeper. Security
 * settings that Milena does not support are retained, so that the validation of the new file rejects them.
 */
export function convertConfig(
  node: KafkaNode,
  controllers: ReadonlyMap<number, Endpoint>,
  version: KafkaMajorVersion,
): ConvertedConfig {
  const properties = new Map<string, string>();
  const findings: Finding[] = [];
  for (const [key, text] of kafkaProperties(node, version)) {
    if (REPLACED_KEY.test(key)) continue;
    if (key === TIERING)
      findings.push(note(`${node.file}: ${key} is left out; set it again with remote.log.storage.url`));
    else if (isRetained(key, text)) properties.set(key, text);
    else findings.push(note(`${node.file}: ${key} is not supported and is left out`));
  }
  for (const { key, value } of node.isBroker ? carriedOverDefaults(version) : []) {
    if (!properties.has(key)) properties.set(key, value);
  }
  properties.set('node.id', `${node.nodeId}`);
  if (!properties.has('log.dirs') && !properties.has('log.dir'))
    properties.set('log.dirs', node.dataDirs.join() || node.metadataDir);
  if (!properties.has('listeners')) setKafkaDefaultListeners(node.properties, properties);
  if (ZOOKEEPER_AUTHORIZERS.includes(properties.get('authorizer.class.name') ?? ''))
    properties.set('authorizer.class.name', STANDARD_AUTHORIZER);
  // Milena would prefer a listener named INTERNAL to Kafka's default.
  if (
    node.isBroker &&
    !properties.has('inter.broker.listener.name') &&
    !properties.has('security.inter.broker.protocol')
  )
    properties.set('inter.broker.listener.name', 'PLAINTEXT');
  if (node.zookeeperConnect !== undefined) addQuorum(properties, node.nodeId, controllers);
  return { properties, findings };
}

/** The entries of Kafka's file, with Kafka 3's limit on the timestamp difference as the two keys that replace it. */
export function kafkaProperties({ properties }: KafkaNode, version: KafkaMajorVersion): ReadonlyMap<string, string> {
  const differenceMs = properties.get(TIMESTAMP_DIFFERENCE);
  if (differenceMs === undefined || version > 3) return properties;
  const converted = new Map([
    ['log.message.timestamp.before.max.ms', differenceMs],
    ['log.message.timestamp.after.max.ms', differenceMs],
    ...properties,
  ]);
  converted.delete(TIMESTAMP_DIFFERENCE);
  return converted;
}

/** The security protocol of each of a converted configuration's `listeners`, by upper-case name. */
export function listenerProtocols(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const pairs = (text: string | undefined) => listItems(text?.toUpperCase()).map((item) => item.split(':'));
  const map = pairs(properties.get(PROTOCOL_MAP) ?? KAFKA_PROTOCOL_MAP);
  return new Map(
    // Only a controller listener may be missing from the map.
    pairs(properties.get('listeners')).map(([name = '']) => [
      name,
      map.find(([each]) => each === name)?.[1] ?? 'PLAINTEXT',
    ]),
  );
}

function isRetained(key: string, text: string): boolean {
  // Without these keys, clients with a token fail to authenticate, which is safe.
  if (key.startsWith('delegation.token.')) return false;
  if (/^(listener\.name|config\.providers)\./.test(key)) return true;
  return serverKey(key) !== undefined || unsupportedSecurity(key, text) !== undefined;
}

/** Kafka listens on all interfaces by default, and Milena on localhost. */
function setKafkaDefaultListeners(kafka: ReadonlyMap<string, string>, properties: Map<string, string>): void {
  const host = kafka.get('host.name') ?? '';
  const port = kafka.get('port') ?? '9092';
  properties.set('listeners', `PLAINTEXT://${host}:${port}`);
  if (properties.has('advertised.listeners')) return;
  const advertised = `${kafka.get('advertised.host.name') ?? host}:${kafka.get('advertised.port') ?? port}`;
  properties.set('advertised.listeners', `PLAINTEXT://${advertised}`);
}

/** Adds a static quorum. Its listener uses TLS if the inter-broker listener does, with the same `ssl.*` keys. */
function addQuorum(properties: Map<string, string>, nodeId: number, controllers: ReadonlyMap<number, Endpoint>): void {
  const own = controllers.get(nodeId);
  properties.set('process.roles', own === undefined ? 'broker' : 'broker,controller');
  properties.set('controller.listener.names', CONTROLLER);
  properties.set('controller.quorum.voters', [...controllers].map(([id, at]) => `${id}@${endpointText(at)}`).join());
  if (own !== undefined)
    properties.set('listeners', `${properties.get('listeners')},${CONTROLLER}://${endpointText(own)}`);
  const map = listItems(properties.get(PROTOCOL_MAP) ?? KAFKA_PROTOCOL_MAP);
  const protocolOf = (name: string) => map.find((item) => item.toUpperCase().startsWith(`${name.toUpperCase()}:`));
  if (protocolOf(CONTROLLER) !== undefined) return;
  const peer = properties.get('inter.broker.listener.name') ?? properties.get('security.inter.broker.protocol') ?? '';
  const hasTls = protocolOf(peer)?.toUpperCase().endsWith('SSL') === true;
  properties.set(PROTOCOL_MAP, [...map, `${CONTROLLER}:${hasTls ? 'SSL' : 'PLAINTEXT'}`].join());
  const prefix = `listener.name.${peer.toLowerCase()}.ssl.`;
  for (const [key, text] of [...properties]) {
    if (key.startsWith(prefix) && key !== `${prefix}client.auth`)
      properties.set(`listener.name.controller.ssl.${key.slice(prefix.length)}`, text);
  }
}
