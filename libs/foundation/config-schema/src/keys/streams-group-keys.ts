import type { KeyTable } from '../key-definition';

const ofBroker = { type: 'int', min: 1, unit: 'milliseconds', scope: 'broker', update: 'read-only' } as const;

/** Broker configs for streams groups (KIP-1071, `group.protocol=streams` in Kafka Streams applications). */
export const STREAMS_GROUP_KEYS = {
  'group.streams.session.timeout.ms': {
    ...ofBroker,
    default: '45000',
    doc: 'Default session timeout in milliseconds for streams groups. The coordinator removes a member that sends no heartbeat for this long and reassigns its tasks.',
  },
  'group.streams.min.session.timeout.ms': {
    ...ofBroker,
    default: '45000',
    doc: 'Lowest value, in milliseconds, allowed for the group config streams.session.timeout.ms.',
  },
  'group.streams.max.session.timeout.ms': {
    ...ofBroker,
    default: '60000',
    doc: 'Highest value, in milliseconds, allowed for the group config streams.session.timeout.ms.',
  },
  'group.streams.heartbeat.interval.ms': {
    ...ofBroker,
    default: '5000',
    doc: 'Default heartbeat interval in milliseconds that the coordinator gives to members of streams groups. Members receive new task assignments in heartbeat responses.',
  },
  'group.streams.min.heartbeat.interval.ms': {
    ...ofBroker,
    default: '5000',
    doc: 'Lowest value, in milliseconds, allowed for the group config streams.heartbeat.interval.ms.',
  },
  'group.streams.max.heartbeat.interval.ms': {
    ...ofBroker,
    default: '15000',
    doc: 'Highest value, in milliseconds, allowed for the group config streams.heartbeat.interval.ms.',
  },
  'group.streams.assignment.interval.ms': {
    ...ofBroker,
    default: '1000',
    min: 0,
    update: 'cluster-wide',
    doc: 'Default minimum time in milliseconds between two task assignment computations for a streams group, however often members join or leave. 0 means no delay.',
  },
  'group.streams.min.assignment.interval.ms': {
    ...ofBroker,
    default: '0',
    min: 0,
    doc: 'Lowest value, in milliseconds, allowed for the group config streams.assignment.interval.ms.',
  },
  'group.streams.max.assignment.interval.ms': {
    ...ofBroker,
    default: '15000',
    min: 0,
    doc: 'Highest value, in milliseconds, allowed for the group config streams.assignment.interval.ms.',
  },
  'group.streams.initial.rebalance.delay.ms': {
    ...ofBroker,
    default: '3000',
    min: 0,
    doc: 'Default time in milliseconds that the coordinator waits for more members to join an empty streams group before it assigns tasks for the first time. 0 disables the delay.',
  },
  'group.streams.max.size': {
    type: 'int',
    default: String(2 ** 31 - 1),
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Maximum number of members in one streams group.',
  },
  'group.streams.num.standby.replicas': {
    type: 'int',
    default: '0',
    min: 0,
    scope: 'broker',
    update: 'read-only',
    doc: 'Default number of standby replicas for each stateful task of a streams group. A standby replica maintains a copy of the state stores on another application instance.',
  },
  'group.streams.max.standby.replicas': {
    type: 'int',
    default: '2',
    min: 0,
    scope: 'broker',
    update: 'read-only',
    doc: 'Highest value allowed for the group config streams.num.standby.replicas, the number of standby replicas per stateful task.',
  },
  'group.streams.assignors': {
    type: 'list',
    default: 'sticky',
    values: ['sticky'],
    scope: 'broker',
    update: 'read-only',
    doc: 'Task assignors that streams groups may use. Only `sticky` is available.',
    differs: 'Only the built-in assignor is available; Java class names are not accepted.',
  },
  'group.streams.rack.aware.assignment.tags': {
    type: 'list',
    default: '',
    scope: 'broker',
    update: 'read-only',
    doc: 'Client tags that members of streams groups are expected to have for rack-aware assignment. The coordinator notifies members that lack a tag. As in Kafka 4.4, the tags do not yet affect where standby tasks are placed.',
  },
} as const satisfies KeyTable;

const ofStreams = { type: 'int', min: 1, unit: 'milliseconds', scope: 'group', update: 'cluster-wide' } as const;

/** Group configs of streams groups (KIP-1071). */
export const STREAMS_CONFIG_KEYS = {
  'streams.assignment.interval.ms': {
    ...ofStreams,
    default: '1000',
    min: 0,
    doc: 'Minimum time in milliseconds between two task assignment computations for this streams group, however often members join or leave. 0 means no delay.',
  },
  'streams.assignor.name': {
    type: 'string',
    default: 'sticky',
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Task assignor of this streams group. It must be listed in the broker config group.streams.assignors; only `sticky` is available.',
  },
  'streams.heartbeat.interval.ms': {
    ...ofStreams,
    default: '5000',
    doc: 'Heartbeat interval in milliseconds that the coordinator gives to the members of this streams group.',
  },
  'streams.initial.rebalance.delay.ms': {
    ...ofStreams,
    default: '3000',
    min: 0,
    doc: 'Time in milliseconds that the coordinator waits for more members to join this streams group, when it was empty, before it assigns tasks. 0 disables the delay.',
  },
  'streams.num.standby.replicas': {
    type: 'int',
    default: '0',
    min: 0,
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Number of standby replicas for each stateful task of this streams group. A standby replica maintains a copy of the state stores on another application instance.',
  },
  'streams.rack.aware.assignment.tags': {
    type: 'list',
    default: '',
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Client tags that members of this streams group are expected to have for rack-aware assignment. The coordinator notifies members that lack a tag. The tags do not yet affect where standby tasks are placed.',
  },
  'streams.session.timeout.ms': {
    ...ofStreams,
    default: '45000',
    doc: 'Session timeout in milliseconds for this streams group. The coordinator removes a member that sends no heartbeat for this long and reassigns its tasks.',
  },
} as const satisfies KeyTable;
