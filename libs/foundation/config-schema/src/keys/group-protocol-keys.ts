import { idleKeys } from '../idle-keys';
import type { KeyTable } from '../key-definition';

/** How Kafka's share coordinator works, and plugins of Java. */
export const GROUP_PROTOCOL_KEYS = idleKeys(
  'shares are kept as all coordinators keep their state, without plugins of Java.',
  {
    'group.share.assignors': { type: 'list', default: 'simple' },
    'group.streams.topology.description.plugin.class': { type: 'class' },
    'share.coordinator.append.linger.ms': { type: 'int', default: '-1' },
    'share.coordinator.cached.buffer.max.bytes': {
      type: 'int',
      default: '1048588',
      min: 524288,
      update: 'cluster-wide',
    },
    'share.coordinator.load.buffer.size': { type: 'int', default: '5242880' },
    'share.coordinator.state.topic.compression.codec': { type: 'int', default: '0' },
    'share.coordinator.threads': { type: 'int', default: '1' },
  },
);

const ofBroker = { type: 'int', min: 1, scope: 'broker', update: 'read-only' } as const;
const time = { ...ofBroker, unit: 'milliseconds' } as const;

/** Share groups (KIP-932): their members and the records they are given. */
const MEMBER_KEYS = {
  'group.share.session.timeout.ms': {
    ...time,
    default: '45000',
    doc: 'How long a member of a share group may be silent before it is taken out.',
  },
  'group.share.min.session.timeout.ms': {
    ...time,
    default: '45000',
    doc: 'Shortest session timeout a share group may set for itself.',
  },
  'group.share.max.session.timeout.ms': {
    ...time,
    default: '60000',
    doc: 'Longest session timeout a share group may set for itself.',
  },
  'group.share.heartbeat.interval.ms': {
    ...time,
    default: '5000',
    doc: 'How often members of share groups are told to send heartbeats, by which they also learn of new partitions.',
  },
  'group.share.min.heartbeat.interval.ms': {
    ...time,
    default: '5000',
    doc: 'Shortest heartbeat interval a share group may set for itself.',
  },
  'group.share.max.heartbeat.interval.ms': {
    ...time,
    default: '15000',
    doc: 'Longest heartbeat interval a share group may set for itself.',
  },
  'group.share.assignment.interval.ms': {
    ...time,
    default: '1000',
    min: 0,
    update: 'cluster-wide',
    doc: 'A share group gives out its partitions no more often, however many members come and go.',
  },
  'group.share.min.assignment.interval.ms': {
    ...time,
    default: '0',
    min: 0,
    doc: 'Shortest assignment interval a share group may set for itself.',
  },
  'group.share.max.assignment.interval.ms': {
    ...time,
    default: '15000',
    min: 0,
    doc: 'Longest assignment interval a share group may set for itself.',
  },
  'group.share.max.size': { ...ofBroker, default: '200', doc: 'Most members a share group may have.' },
  'group.share.max.share.sessions': {
    ...ofBroker,
    default: '2000',
    doc: 'Most members of share groups that may fetch from one broker at a time.',
  },
} as const satisfies KeyTable;

const RECORD_KEYS = {
  'group.share.record.lock.duration.ms': {
    ...time,
    default: '30000',
    doc: 'How long a member of a share group has records for itself; others get what it has said nothing of by then.',
  },
  'group.share.min.record.lock.duration.ms': {
    ...time,
    default: '15000',
    doc: 'Shortest lock a share group may set for its records.',
  },
  'group.share.max.record.lock.duration.ms': {
    ...time,
    default: '60000',
    doc: 'Longest lock a share group may set for its records.',
  },
  'group.share.delivery.count.limit': {
    ...ofBroker,
    default: '5',
    min: 2,
    doc: 'How often a record may be given to members of a share group. One that nobody accepts is given up after that.',
  },
  'group.share.min.delivery.count.limit': {
    ...ofBroker,
    default: '2',
    min: 2,
    doc: 'Lowest delivery count limit a share group may set for itself.',
  },
  'group.share.max.delivery.count.limit': {
    ...ofBroker,
    default: '10',
    min: 2,
    doc: 'Highest delivery count limit a share group may set for itself.',
  },
  'group.share.partition.max.record.locks': {
    ...ofBroker,
    default: '2000',
    min: 100,
    doc: 'Most records of a partition that a share group may work on at a time.',
  },
  'group.share.min.partition.max.record.locks': {
    ...ofBroker,
    default: '100',
    min: 100,
    doc: 'Lowest number of record locks a share group may set for its partitions.',
  },
  'group.share.max.partition.max.record.locks': {
    ...ofBroker,
    default: '4000',
    min: 100,
    doc: 'Highest number of record locks a share group may set for its partitions.',
  },
} as const satisfies KeyTable;

/** Where share groups have records told of that they give up (KIP-1191). */
const DEAD_LETTER_KEYS = {
  'errors.deadletterqueue.topic.name.prefix': {
    type: 'string',
    default: 'dlq.',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Only topics whose names begin with it take dead letters.',
  },
  'errors.deadletterqueue.auto.create.topics.enable': {
    type: 'boolean',
    default: 'false',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Whether a topic for dead letters that is missing is made when the first one comes.',
  },
} as const satisfies KeyTable;

/** The topic in which brokers keep what became of the records of share groups. */
const STATE_KEYS = {
  'share.coordinator.state.topic.num.partitions': {
    ...ofBroker,
    default: '50',
    doc: 'Partitions of __share_group_state when it is created; must not change afterwards.',
  },
  'share.coordinator.state.topic.replication.factor': {
    ...ofBroker,
    type: 'short',
    default: '3',
    doc: 'Replication factor of __share_group_state when it is created.',
    differs:
      'If the key is not set and fewer than 3 brokers are registered, the topic gets one replica per broker and a warning is logged; Kafka does not create the topic. A value that is set is never lowered.',
  },
  'share.coordinator.state.topic.min.isr': {
    ...ofBroker,
    type: 'short',
    default: '2',
    doc: 'min.insync.replicas of __share_group_state when it is created.',
  },
  'share.coordinator.state.topic.segment.bytes': {
    ...ofBroker,
    default: '104857600',
    unit: 'bytes',
    doc: 'segment.bytes of __share_group_state when it is created.',
  },
  'share.coordinator.snapshot.update.records.per.snapshot': {
    ...ofBroker,
    default: '500',
    min: 0,
    doc: 'Updates of the state of a shared partition between two snapshots.',
  },
  'share.coordinator.write.timeout.ms': {
    ...time,
    default: '5000',
    doc: 'How long the state of a shared partition may take to be kept before members are told that it was not.',
  },
} as const satisfies KeyTable;

/** Everything about share groups that brokers look at. */
export const SHARE_GROUP_KEYS = { ...MEMBER_KEYS, ...RECORD_KEYS, ...DEAD_LETTER_KEYS, ...STATE_KEYS } as const;
