import type { KeyTable } from '../key-definition';
import { STREAMS_CONFIG_KEYS } from './streams-group-keys';

const ofConsumers = { type: 'int', min: 1, unit: 'milliseconds', scope: 'group', update: 'cluster-wide' } as const;

/** Group configs of consumer groups that use the KIP-848 protocol. */
const CONSUMER_KEYS = {
  'consumer.assignment.interval.ms': {
    ...ofConsumers,
    default: '1000',
    min: 0,
    doc: 'Minimum time in milliseconds between two target assignment computations for this KIP-848 consumer group, however often members join or leave. 0 means no delay.',
  },
  'consumer.heartbeat.interval.ms': {
    ...ofConsumers,
    default: '5000',
    doc: 'Heartbeat interval in milliseconds that the coordinator gives to the members of this KIP-848 consumer group.',
  },
  'consumer.session.timeout.ms': {
    ...ofConsumers,
    default: '45000',
    doc: 'Session timeout in milliseconds for this KIP-848 consumer group. The coordinator removes a member that sends no heartbeat for this long and reassigns its partitions.',
  },
} as const satisfies KeyTable;

/** Group configs of share groups (KIP-932). */
const SHARE_KEYS = {
  'share.assignment.interval.ms': {
    ...ofConsumers,
    default: '1000',
    min: 0,
    doc: 'Minimum time in milliseconds between two target assignment computations for this share group, however often members join or leave. 0 means no delay.',
  },
  'share.heartbeat.interval.ms': {
    ...ofConsumers,
    default: '5000',
    doc: 'Heartbeat interval in milliseconds that the coordinator gives to the members of this share group.',
  },
  'share.session.timeout.ms': {
    ...ofConsumers,
    default: '45000',
    doc: 'Session timeout in milliseconds for this share group. The coordinator removes a member that sends no heartbeat for this long.',
  },
  'share.auto.offset.reset': {
    type: 'string',
    default: 'latest',
    form: {
      pattern: /^(earliest|latest|by_duration:P(?=.)(\d+D)?(T(?=.)(\d+H)?(\d+M)?(\d+(\.\d{1,9})?S)?)?)$/i,
      text: 'earliest, latest or by_duration:PnDTnHnMn.nS',
    },
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Offset at which this share group starts in a partition that it has not consumed before: `earliest`, `latest`, or `by_duration:` with an ISO 8601 duration to go back from the current time.',
  },
  'share.isolation.level': {
    type: 'enum',
    default: 'read_uncommitted',
    values: ['read_committed', 'read_uncommitted'],
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Controls which transactional records this share group receives: `read_committed` delivers only those of committed transactions, `read_uncommitted` delivers all.',
  },
  'share.record.lock.duration.ms': {
    ...ofConsumers,
    default: '30000',
    min: 1000,
    doc: 'Duration in milliseconds of the acquisition lock on records delivered to a member of this share group. Records that the member has not acknowledged by then become available for redelivery.',
  },
  'share.renew.acknowledge.enable': {
    type: 'boolean',
    default: 'true',
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Whether members of this share group may extend their acquisition locks on records with the RENEW acknowledgement.',
  },
  'share.delivery.count.limit': {
    type: 'int',
    default: '5',
    min: 2,
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Maximum number of delivery attempts for a record in this share group. A record that is released or whose lock expires on the last attempt is archived and not delivered again.',
  },
  'share.partition.max.record.locks': {
    type: 'int',
    default: '2000',
    min: 100,
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Maximum number of in-flight records (record locks) per partition for this share group. Records that await redelivery count too. At the limit, members receive no new records.',
  },
} as const satisfies KeyTable;

const DEAD_LETTER_KEYS = {
  'errors.deadletterqueue.topic.name': {
    type: 'string',
    default: '',
    scope: 'group',
    update: 'cluster-wide',
    doc: 'Dead-letter queue topic of this share group (KIP-1191), which receives an entry for each record that is rejected or exceeds the delivery count limit. Empty disables the queue. Requires share.version 2, and errors.deadletterqueue.group.enable=true on the topic.',
  },
  'errors.deadletterqueue.copy.record.enable': {
    type: 'boolean',
    default: 'false',
    scope: 'group',
    update: 'cluster-wide',
    doc: "Whether this share group's dead-letter queue entries include the key and value of the original record. Their headers always identify the original record. While a disk or the object store fails to return the original, the group's acknowledgements in that partition wait; set false to end the wait. As in Kafka, the entry has no key and no value if the original was deleted, is corrupt on the leader's disk, or is too large for the queue.",
  },
} as const satisfies KeyTable;

/** All group configs (config resource type GROUP). */
export const GROUP_CONFIG_KEYS = {
  ...CONSUMER_KEYS,
  ...SHARE_KEYS,
  ...STREAMS_CONFIG_KEYS,
  ...DEAD_LETTER_KEYS,
} as const;
