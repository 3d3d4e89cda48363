import { defaultListeners } from '@milena/model';
import type { KeyTable } from '../key-definition';

const OF_REGISTRY = { scope: 'registry', update: 'read-only', differs: 'Not a Kafka config.' } as const;

/** Configs of the schema registry. */
export const SCHEMA_REGISTRY_KEYS = {
  'schema.registry.listeners': {
    ...OF_REGISTRY,
    type: 'list',
    default: defaultListeners('registry').join(),
    doc: "Listeners of the schema registry, as NAME://host:port. HTTP serves Confluent's REST API, and /healthz and /readyz without details. GRPC serves the same operations over gRPC, also to gateways and brokers.",
  },
  'schema.registry.advertised.host': {
    ...OF_REGISTRY,
    type: 'string',
    form: { pattern: /^[\w.:-]+$/, text: 'a host name or an IP address, without a port' },
    doc: "Host name or IP address at which gateways and brokers reach the GRPC listener of this schema registry. With TLS, its certificate must have this name. Default: the host that GRPC binds; for all interfaces, the machine's host name.",
  },
  'schema.registry.topic': {
    ...OF_REGISTRY,
    type: 'string',
    default: '_schemas',
    form: { pattern: /^(?!\.\.?$)[\w.-]{1,249}$/, text: 'a topic name' },
    scope: 'all',
    doc: "Compacted topic in which the schema registry stores its schemas (Confluent's kafkastore.topic). Set the same value on the brokers, which allow a certificate with the registry role to use only this topic.",
  },
  'schema.registry.topic.replication.factor': {
    ...OF_REGISTRY,
    type: 'short',
    default: '3',
    min: 1,
    doc: 'Replication factor with which the schema registry creates its topic. If this config is not set and fewer brokers are registered, their number applies.',
  },
  'schema.registry.compatibility.level': {
    ...OF_REGISTRY,
    type: 'enum',
    default: 'BACKWARD',
    values: ['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE'],
    doc: 'Compatibility level that applies until a global level is set through the API. Use the same value on all instances.',
  },
  'schema.registry.compatibility.strict': {
    ...OF_REGISTRY,
    type: 'boolean',
    default: 'false',
    doc: "Whether to also reject the schema changes that Confluent's registry accepts although a reader may fail on a writer's data. Otherwise the CLI and the console show them as warnings. Use the same value on all instances.",
  },
  'schema.registry.request.max.bytes': {
    ...OF_REGISTRY,
    type: 'int',
    default: '2097152',
    min: 1024,
    unit: 'bytes',
    doc: 'Maximum size of a request to the schema registry. A schema must also fit into max.message.bytes of its topic.',
  },
  'schema.registry.parser.cpu.max.ms': {
    ...OF_REGISTRY,
    type: 'int',
    default: '5000',
    min: 1,
    unit: 'milliseconds',
    doc: 'CPU time that the schema registry may spend on parsing one schema or comparing two. A request that needs more is rejected.',
  },
  'schema.registry.parser.memory.max.bytes': {
    ...OF_REGISTRY,
    type: 'long',
    default: '268435456',
    min: 33554432,
    unit: 'bytes',
    doc: 'Memory that the schema registry may use for parsing one schema or comparing two. A request that needs more is rejected.',
  },
  'schema.registry.kafka.listener.name': {
    ...OF_REGISTRY,
    type: 'string',
    doc: "The brokers' listener to which the schema registry connects, with the security protocol and the TLS configs that this node has for that name. Default: inter.broker.listener.name.",
  },
  'schema.registry.kafka.sasl.mechanism': {
    ...OF_REGISTRY,
    type: 'enum',
    default: 'SCRAM-SHA-512',
    values: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'],
    doc: "SASL mechanism with which the schema registry authenticates if the brokers' listener uses SASL.",
  },
  'schema.registry.kafka.sasl.jaas.config': {
    ...OF_REGISTRY,
    type: 'password',
    sensitive: true,
    doc: "User and password of the schema registry, in the format of a Java client's sasl.jaas.config. Required only if the brokers' listener uses SASL.",
  },
} as const satisfies KeyTable;
