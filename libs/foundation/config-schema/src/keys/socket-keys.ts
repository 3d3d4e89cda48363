import type { KeyTable } from '../key-definition';

const OCTET = String.raw`(?:25[0-5]|2[0-4]\d|1?\d?\d)`;
const GROUP = String.raw`[\da-f]{1,4}`;
const GROUPS = `(?:${GROUP}(?::${GROUP}){0,6})?`;
/** Regular expression for `IP:COUNT`: an IPv4 or IPv6 address and a connection count. */
const IP_AND_COUNT = String.raw`(?:(?:${OCTET}\.){3}${OCTET}|(?:${GROUP}:){7}${GROUP}|${GROUPS}::${GROUPS}):\d{1,10}`;

/** Configs for listeners, connection limits, request sizes and the client quota window. */
export const SOCKET_KEYS = {
  listeners: {
    type: 'list',
    scope: 'both',
    update: 'read-only',
    doc: 'Comma-separated listeners that this node binds, as NAME://host:port. An empty host binds all interfaces.',
    differs:
      'By default a node binds only localhost, so that an unsecured cluster is not exposed. A broker uses PLAINTEXT://localhost:9092 for clients and INTERNAL://localhost:9094 for other brokers; a controller uses CONTROLLER://localhost:9093.',
  },
  'advertised.listeners': {
    type: 'list',
    scope: 'both',
    update: 'read-only',
    doc: "Comma-separated addresses that clients and other nodes use to connect to this node, as NAME://host:port. A listener that is not listed is advertised with its bind address. The machine's host name replaces an empty host, and the wildcard address of a controller listener.",
  },
  'listener.security.protocol.map': {
    type: 'string',
    default: 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
    scope: 'both',
    update: 'read-only',
    doc: 'Maps each listener name to its security protocol (PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL), as comma-separated NAME:PROTOCOL pairs.',
    differs:
      "The default covers Milena's default listeners. The map also applies to the gateway's GRPC and HTTP listeners, and to ZOOKEEPER and MONITOR. Read only at startup.",
  },
  'inter.broker.listener.name': {
    type: 'string',
    default: 'INTERNAL',
    scope: 'broker',
    update: 'read-only',
    doc: 'Name of the listener that brokers use to communicate with each other, for example for replication. It also serves Kafka clients.',
    differs:
      'Brokers use gRPC on this listener, and authenticate each other with TLS certificates, never with SASL. The default is INTERNAL if the broker has such a listener, and otherwise `security.inter.broker.protocol`.',
  },
  'security.inter.broker.protocol': {
    type: 'string',
    default: 'PLAINTEXT',
    scope: 'broker',
    update: 'read-only',
    doc: 'Selects the inter-broker listener that is named after this security protocol. Set this key or `inter.broker.listener.name`, not both.',
  },
  'socket.request.max.bytes': {
    type: 'int',
    default: '104857600',
    min: 1,
    unit: 'bytes',
    scope: 'broker',
    update: 'read-only',
    doc: 'Maximum size in bytes of a client request. The broker closes a connection that sends a larger one.',
  },
  'produce.decompression.inline.budget.ms': {
    type: 'int',
    default: '5',
    min: 0,
    max: 100,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Time in milliseconds per turn of the event loop for which the broker decompresses produced batches, and those that ListOffsets searches, on the event loop, where it costs the least CPU. Further batches go to the thread pool, except those of at most 16 KiB, for which a thread costs more than the work. 0 sends all larger batches to the thread pool.',
    differs: 'Not a Kafka config.',
  },
  'quota.window.num': {
    type: 'int',
    default: '11',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Number of samples in the client quota window, which is quota.window.num times quota.window.size.seconds long. A client may use the quota of one full window in a burst, and is never throttled for longer than one window at a time.',
  },
  'quota.window.size.seconds': {
    type: 'int',
    default: '1',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Length in seconds of one sample of the client quota window. The window, over which a client may burst, is this value times quota.window.num.',
  },
  'telemetry.max.bytes': {
    type: 'int',
    default: '1048576',
    min: 1,
    unit: 'bytes',
    scope: 'broker',
    update: 'read-only',
    doc: 'Maximum size in bytes, as sent (after compression), of the metrics that a client may push in one PushTelemetry request (KIP-714).',
  },
  'max.connections': {
    type: 'int',
    default: '10000',
    min: 1,
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Maximum number of concurrent client connections per listener. All listeners together are also limited to a quarter of the open files limit (`ulimit -n`). At the limit, a new connection evicts an unauthenticated one, or is closed if there is none. Gateways read this config only at startup.',
    differs: 'Kafka has no limit by default.',
  },
  'max.connections.per.ip': {
    type: 'int',
    default: '500',
    min: 1,
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Maximum number of concurrent client connections from one IP address, per listener. At the limit, a new connection evicts an unauthenticated one from that address, or is closed if there is none. Gateways read this config only at startup.',
    differs: 'Kafka has no limit by default.',
  },
  'max.connections.per.ip.overrides': {
    type: 'string',
    default: '',
    form: {
      pattern: new RegExp(String.raw`^(?:${IP_AND_COUNT}(?:\s*,\s*${IP_AND_COUNT})*)?$`, 'i'),
      text: 'IP:COUNT separated by commas, with IP addresses and no host names',
    },
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Overrides the connection limit `max.connections.per.ip` for the given IP addresses, as in `10.0.0.7:2000,::1:50`. A count of 0 rejects every connection from the address.',
    differs: 'Kafka also accepts host names.',
  },
  'max.connection.creation.rate': {
    type: 'int',
    default: '2147483647',
    min: 0,
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Maximum number of new connections per second on a listener; 0 counts as 1. A connection above the rate is delayed, or closed if the delay would exceed 10 seconds. The controller listener is exempt, and so is the inter-broker listener if the broker has other listeners. Gateways and the ZooKeeper shim read this config only at startup.',
    differs: 'The rate applies to each listener; in Kafka it applies to all listeners of a broker together.',
  },
  'connections.max.idle.ms': {
    type: 'long',
    default: '600000',
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Time in milliseconds without traffic or an in-flight request after which the broker closes an idle client connection. A negative value disables the timeout. A new connection must always send its first byte within 30 seconds.',
  },
} as const satisfies KeyTable;
