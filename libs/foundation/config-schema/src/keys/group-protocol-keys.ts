import { idleKeys } from '../idle-keys';
import type { KeyTable } from '../key-definition';

/** Kafka configs for share coordinator tuning and for Java group plugins, which have no effect in Milena. */
export const GROUP_PROTOCOL_KEYS = idleKeys(
  'the share coordinator has no tuning settings in Milena, and Java plugins such as custom assignors cannot be loaded.',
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

/** Broker configs for the membership of share groups (KIP-932). */
const MEMBER_KEYS = {
  'group.share.session.timeout.ms': {
    ...time,
    default: '45000',
    doc: 'Default session timeout in milliseconds for share groups. The coordinator removes a member that sends no heartbeat for this long.',
  },
  'group.share.min.session.timeout.ms': {
    ...time,
    default: '45000',
    doc: 'Lowest value, in milliseconds, allowed for the group config share.session.timeout.ms.',
  },
  'group.share.max.session.timeout.ms': {
    ...time,
    default: '60000',
    doc: 'Highest value, in milliseconds, allowed for the group config share.session.timeout.ms.',
  },
  'group.share.heartbeat.interval.ms': {
    ...time,
    default: '5000',
    doc: 'Default heartbeat interval in milliseconds that the coordinator gives to members of share groups. Members receive new partition assignments in heartbeat responses.',
  },
  'group.share.min.heartbeat.interval.ms': {
    ...time,
    default: '5000',
    doc: 'Lowest value, in milliseconds, allowed for the group config share.heartbeat.interval.ms.',
  },
  'group.share.max.heartbeat.interval.ms': {
    ...time,
    default: '15000',
    doc: 'Highest value, in milliseconds, allowed for the group config share.heartbeat.interval.ms.',
  },
  'group.share.assignment.interval.ms': {
    ...time,
    default: '1000',
    min: 0,
    update: 'cluster-wide',
    doc: 'Default minimum time in milliseconds between two target assignment computations for a share group, however often members join or leave. 0 means no delay.',
  },
  'group.share.min.assignment.interval.ms': {
    ...time,
    default: '0',
    min: 0,
    doc: 'Lowest value, in milliseconds, allowed for the group config share.assignment.interval.ms.',
  },
  'group.share.max.assignment.interval.ms': {
    ...time,
    default: '15000',
    min: 0,
    doc: 'Highest value, in milliseconds, allowed for the group config share.assignment.interval.ms.',
  },
  'group.share.max.size': { ...ofBroker, default: '200', doc: 'Maximum number of members in one share group.' },
  'group.share.max.share.sessions': {
    ...ofBroker,
    default: '2000',
    doc: 'Maximum number of share sessions on one broker. Each share group member that fetches from the broker needs one; further members get SHARE_SESSION_LIMIT_REACHED.',
  },
} as const satisfies KeyTable;

const RECORD_KEYS = {
  'group.share.record.lock.duration.ms': {
    ...time,
    default: '30000',
    doc: 'Default duration in milliseconds of the acquisition lock on records delivered to a share group member. Records that the member has not acknowledged by then become available for redelivery.',
  },
  'group.share.min.record.lock.duration.ms': {
    ...time,
    default: '15000',
    doc: 'Lowest value, in milliseconds, allowed for the group config share.record.lock.duration.ms.',
  },
  'group.share.max.record.lock.duration.ms': {
    ...time,
    default: '60000',
    doc: 'Highest value, in milliseconds, allowed for the group config share.record.lock.duration.ms.',
  },
  'group.share.delivery.count.limit': {
    ...ofBroker,
    default: '5',
    min: 2,
    doc: 'Default maximum number of delivery attempts for a record in a share group. A record that is released or whose lock expires on the last attempt is archived and not delivered again.',
  },
  'group.share.min.delivery.count.limit': {
    ...ofBroker,
    default: '2',
    min: 2,
    doc: 'Lowest value allowed for the group config share.delivery.count.limit, the number of delivery attempts per record.',
  },
  'group.share.max.delivery.count.limit': {
    ...ofBroker,
    default: '10',
    min: 2,
    doc: 'Highest value allowed for the group config share.delivery.count.limit, the number of delivery attempts per record.',
  },
  'group.share.partition.max.record.locks': {
    ...ofBroker,
    default: '2000',
    min: 100,
    doc: 'Default maximum number of in-flight records (record locks) per partition for one share group. Records that await redelivery count too. At the limit, members receive no new records.',
  },
  'group.share.min.partition.max.record.locks': {
    ...ofBroker,
    default: '100',
    min: 100,
    doc: 'Lowest value allowed for the group config share.partition.max.record.locks, the number of in-flight records per partition.',
  },
  'group.share.max.partition.max.record.locks': {
    ...ofBroker,
    default: '4000',
    min: 100,
    doc: 'Highest value allowed for the group config share.partition.max.record.locks, the number of in-flight records per partition.',
  },
} as const satisfies KeyTable;

/** Broker configs for the dead-letter queues of share groups (KIP-1191). */
const DEAD_LETTER_KEYS = {
  'errors.deadletterqueue.topic.name.prefix': {
    type: 'string',
    default: 'dlq.',
    scope: 'broker',
    update: 'cluster-wide',
    doc: "Prefix that the name of a share group's dead-letter queue topic must have. Empty requires no prefix. Names that start with two underscores are never allowed.",
  },
  'errors.deadletterqueue.auto.create.topics.enable': {
    type: 'boolean',
    default: 'false',
    scope: 'broker',
    update: 'cluster-wide',
    doc: "Whether the broker creates a share group's missing dead-letter queue topic when it first writes to it.",
  },
} as const satisfies KeyTable;

/** Broker configs for the share coordinator and its __share_group_state topic. */
const STATE_KEYS = {
  'share.coordinator.state.topic.num.partitions': {
    ...ofBroker,
    default: '50',
    doc: 'Number of partitions with which the __share_group_state topic is created. Do not change it after the topic exists.',
  },
  'share.coordinator.state.topic.replication.factor': {
    ...ofBroker,
    type: 'short',
    default: '3',
    doc: 'Replication factor with which the __share_group_state topic is created.',
    differs:
      'If the key is not set and fewer than 3 brokers are registered, the topic gets one replica per broker and a warning is logged; Kafka does not create the topic. A value that is set is never lowered.',
  },
  'share.coordinator.state.topic.min.isr': {
    ...ofBroker,
    type: 'short',
    default: '2',
    doc: 'Value of min.insync.replicas with which the __share_group_state topic is created.',
  },
  'share.coordinator.state.topic.segment.bytes': {
    ...ofBroker,
    default: '104857600',
    unit: 'bytes',
    doc: 'Segment size in bytes (segment.bytes) with which the __share_group_state topic is created.',
  },
  'share.coordinator.snapshot.update.records.per.snapshot': {
    ...ofBroker,
    default: '500',
    min: 0,
    doc: "How often the share coordinator writes a full snapshot of a share-partition's state. With a value of N, every Nth record is a snapshot and the records in between are updates.",
  },
  'share.coordinator.write.timeout.ms': {
    ...time,
    default: '5000',
    doc: 'Time in milliseconds that the share coordinator waits for a write to __share_group_state to be replicated before it reports the write as failed.',
  },
} as const satisfies KeyTable;

/** All broker configs for share groups that have an effect. */
export const SHARE_GROUP_KEYS = { ...MEMBER_KEYS, ...RECORD_KEYS, ...DEAD_LETTER_KEYS, ...STATE_KEYS } as const;
