import type { KeyTable } from '../key-definition';

const OCTET = String.raw`(?:25[0-5]|2[0-4]\d|1?\d?\d)`;
const GROUP = String.raw`[\da-f]{1,4}`;
const GROUPS = `(?:${GROUP}(?::${GROUP}){0,6})?`;
/** An IPv4 or IPv6 address and a number of connections. */
const IP_AND_COUNT = String.raw`(?:(?:${OCTET}\.){3}${OCTET}|(?:${GROUP}:){7}${GROUP}|${GROUPS}::${GROUPS}):\d{1,10}`;

/** Where a node listens, and what it accepts from a connection. */
export const SOCKET_KEYS = {
  listeners: {
    type: 'list',
    scope: 'both',
    update: 'read-only',
    doc: 'What this node listens on, as NAME://host:port separated by commas. An empty host stands for all interfaces.',
    differs:
      'Without it a broker listens on localhost only: PLAINTEXT://localhost:9092 for clients and INTERNAL://localhost:9094 for its peers; a controller on CONTROLLER://localhost:9093. Nothing is published before there is security.',
  },
  'advertised.listeners': {
    type: 'list',
    scope: 'both',
    update: 'read-only',
    doc: 'The addresses that clients and other nodes connect to, as NAME://host:port separated by commas; a listener not named here is advertised as it listens. The host name of the machine replaces an empty host, and the wildcard address of a controller listener.',
  },
  'listener.security.protocol.map': {
    type: 'string',
    default: 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
    scope: 'both',
    update: 'read-only',
    doc: 'Security protocol of each listener, as NAME:PROTOCOL separated by commas.',
    differs:
      'Names the listeners of our own defaults; also takes GRPC and HTTP of a gateway, ZOOKEEPER and MONITOR. Read at start only.',
  },
  'inter.broker.listener.name': {
    type: 'string',
    default: 'INTERNAL',
    scope: 'broker',
    update: 'read-only',
    doc: 'Listener that brokers use among themselves. It also serves Kafka clients.',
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
    doc: 'Largest request a client may send; a larger one closes its connection.',
  },
  'quota.window.num': {
    type: 'int',
    default: '11',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'With `quota.window.size.seconds`: how much of what its quota allows a client may use at once.',
  },
  'quota.window.size.seconds': {
    type: 'int',
    default: '1',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'See `quota.window.num`.',
  },
  'telemetry.max.bytes': {
    type: 'int',
    default: '1048576',
    min: 1,
    unit: 'bytes',
    scope: 'broker',
    update: 'read-only',
    doc: 'Largest push of metrics a client may send, compressed as it comes.',
  },
  'max.connections': {
    type: 'int',
    default: '10000',
    min: 1,
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Most client connections at one time, per listener; all together never more than a quarter of what `ulimit -n` allows. At the limit, a new connection evicts an unauthenticated one. Gateways read this key at start.',
    differs: 'Kafka sets no bound; here everything is bounded.',
  },
  'max.connections.per.ip': {
    type: 'int',
    default: '500',
    min: 1,
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Most client connections at one time from one address, per listener. Gateways go by it too, as it was when they started.',
    differs: 'Kafka sets no bound; here everything is bounded.',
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
    doc: 'Replaces `max.connections.per.ip` for the given IP addresses, as in `10.0.0.7:2000,::1:50`. A count of 0 rejects every connection from the address.',
    differs: 'Kafka also accepts host names.',
  },
  'max.connection.creation.rate': {
    type: 'int',
    default: '2147483647',
    min: 0,
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Most new connections per second on a listener; 0 counts as 1. A connection above the rate waits, or is closed if it would wait more than 10 seconds. The controller listener and an inter-broker listener next to other listeners are exempt. Gateways and the ZooKeeper shim read this key at start.',
    differs: 'The rate applies to each listener; in Kafka it applies to all listeners of a broker together.',
  },
  'connections.max.idle.ms': {
    type: 'long',
    default: '600000',
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'A client connection without a request for this long is closed; a negative value disables the timeout. A new connection must still send its first byte within 30 seconds.',
  },
} as const satisfies KeyTable;
