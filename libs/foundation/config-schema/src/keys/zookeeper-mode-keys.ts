import type { KeyTable } from '../key-definition';
import { ZOOKEEPER_SECURITY_KEYS } from './zookeeper-security-keys';

/** What Kafka 3.x knows of a ZooKeeper that has the metadata; a configuration with these and without process.roles is in ZooKeeper mode. */
export const ZOOKEEPER_MODE_KEYS = {
  'zookeeper.connect': {
    type: 'string',
    scope: 'zookeeper mode',
    update: 'read-only',
    doc: 'Servers of the ZooKeeper that has the metadata, as host:port separated by commas, and a path below which everything lies. Without process.roles it makes this node a broker in ZooKeeper mode.',
  },
  'broker.id': {
    type: 'int',
    min: -1,
    scope: 'zookeeper mode',
    update: 'read-only',
    doc: 'Id of the node when node.id is not set, also in KRaft mode. In ZooKeeper mode without an id, or with -1, ZooKeeper gives a new one, which the log folder keeps.',
  },
  'broker.id.generation.enable': {
    type: 'boolean',
    default: 'true',
    scope: 'zookeeper mode',
    update: 'read-only',
    doc: 'Whether a broker without an id gets one from ZooKeeper. Then the ids above reserved.broker.max.id cannot be configured.',
  },
  'reserved.broker.max.id': {
    type: 'int',
    default: '1000',
    min: 0,
    scope: 'zookeeper mode',
    update: 'read-only',
    doc: 'Largest id that can be configured while ids are generated: those begin above it.',
  },
  'zookeeper.session.timeout.ms': {
    type: 'int',
    default: '18000',
    min: 1,
    unit: 'milliseconds',
    scope: 'zookeeper mode',
    update: 'read-only',
    doc: 'How long a broker may be silent before ZooKeeper takes it for dead. ZooKeeper sets bounds to it.',
  },
  'zookeeper.connection.timeout.ms': {
    type: 'int',
    min: 1,
    unit: 'milliseconds',
    scope: 'zookeeper mode',
    update: 'read-only',
    doc: 'How long requests wait for a connection to ZooKeeper; the session timeout when not set.',
  },
  'zookeeper.max.in.flight.requests': {
    type: 'int',
    default: '10',
    min: 1,
    scope: 'zookeeper mode',
    update: 'read-only',
    doc: 'Requests to ZooKeeper that may be under way at a time.',
  },
  ...ZOOKEEPER_SECURITY_KEYS,
} as const satisfies KeyTable;
