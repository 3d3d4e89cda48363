import type { KeyTable } from '../key-definition';

const INT_MAX = 2 ** 31 - 1;

const ofBroker = { type: 'int', min: 1, unit: 'milliseconds', scope: 'broker', update: 'read-only' } as const;

/** Broker configs for consumer groups that use the KIP-848 protocol (`group.protocol=consumer` in clients). */
export const CONSUMER_GROUP_KEYS = {
  'group.coordinator.rebalance.protocols': {
    type: 'list',
    default: 'classic,consumer,streams',
    values: ['classic', 'consumer', 'share', 'streams'],
    scope: 'broker',
    update: 'read-only',
    doc: 'Group protocols that the group coordinator accepts. Without `consumer` it rejects members that use the KIP-848 protocol, and without `streams` it rejects members of streams groups. Listing or omitting `classic` and `share` has no effect.',
  },
  'group.consumer.session.timeout.ms': {
    ...ofBroker,
    default: '45000',
    doc: 'Default session timeout in milliseconds for consumer groups that use the KIP-848 protocol. The coordinator removes a member that sends no heartbeat for this long and reassigns its partitions.',
  },
  'group.consumer.min.session.timeout.ms': {
    ...ofBroker,
    default: '45000',
    doc: 'Lowest value, in milliseconds, allowed for the group config consumer.session.timeout.ms (KIP-848 consumer groups).',
  },
  'group.consumer.max.session.timeout.ms': {
    ...ofBroker,
    default: '60000',
    doc: 'Highest value, in milliseconds, allowed for the group config consumer.session.timeout.ms (KIP-848 consumer groups).',
  },
  'group.consumer.heartbeat.interval.ms': {
    ...ofBroker,
    default: '5000',
    doc: 'Default heartbeat interval in milliseconds that the coordinator gives to members of KIP-848 consumer groups. Members receive new partition assignments in heartbeat responses.',
  },
  'group.consumer.min.heartbeat.interval.ms': {
    ...ofBroker,
    default: '5000',
    doc: 'Lowest value, in milliseconds, allowed for the group config consumer.heartbeat.interval.ms (KIP-848 consumer groups).',
  },
  'group.consumer.max.heartbeat.interval.ms': {
    ...ofBroker,
    default: '15000',
    doc: 'Highest value, in milliseconds, allowed for the group config consumer.heartbeat.interval.ms (KIP-848 consumer groups).',
  },
  'group.consumer.assignment.interval.ms': {
    ...ofBroker,
    default: '1000',
    min: 0,
    update: 'cluster-wide',
    doc: 'Default minimum time in milliseconds between two target assignment computations for a KIP-848 consumer group, however often members join or leave. 0 means no delay.',
  },
  'group.consumer.min.assignment.interval.ms': {
    ...ofBroker,
    default: '0',
    min: 0,
    doc: 'Lowest value, in milliseconds, allowed for the group config consumer.assignment.interval.ms (KIP-848 consumer groups).',
  },
  'group.consumer.max.assignment.interval.ms': {
    ...ofBroker,
    default: '15000',
    min: 0,
    doc: 'Highest value, in milliseconds, allowed for the group config consumer.assignment.interval.ms (KIP-848 consumer groups).',
  },
  'group.consumer.regex.refresh.interval.ms': {
    ...ofBroker,
    default: '600000',
    min: 10_000,
    doc: 'Interval in milliseconds at which the coordinator re-evaluates the regular expression subscriptions of KIP-848 consumer groups. A new topic or an ACL change triggers this earlier, at most every 10 seconds.',
  },
  'group.consumer.max.size': {
    type: 'int',
    default: String(INT_MAX),
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Maximum number of members in one consumer group that uses the KIP-848 protocol.',
  },
  'group.consumer.assignors': {
    type: 'list',
    default: 'uniform,range',
    values: ['uniform', 'range'],
    scope: 'broker',
    update: 'read-only',
    doc: 'Server-side partition assignors that KIP-848 consumer groups may use. The first is the default for groups whose members request no assignor.',
    differs: 'Only the built-in assignors are available; Java class names are not accepted.',
  },
  'group.consumer.migration.policy': {
    type: 'enum',
    default: 'bidirectional',
    values: ['disabled', 'upgrade', 'downgrade', 'bidirectional'],
    ignoresCase: true,
    scope: 'broker',
    update: 'read-only',
    doc: 'Controls online migration between the classic and the KIP-848 consumer protocol. `upgrade` converts a classic group when its first KIP-848 member joins, `downgrade` converts it back when the last such member leaves, `bidirectional` allows both and `disabled` neither. With `disabled`, a classic member cannot join a consumer group that has members.',
  },
} as const satisfies KeyTable;
