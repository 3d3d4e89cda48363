import type { KeyTable } from '../key-definition';

/** Configs for the periodic background tasks of the active controller. */
export const CONTROLLER_KEYS = {
  'auto.leader.rebalance.enable': {
    type: 'boolean',
    default: 'true',
    scope: 'controller',
    update: 'read-only',
    doc: 'Whether the controller periodically moves partition leadership back to the preferred replica (the first in the replica list), if that replica is in the ISR and its broker exceeds leader.imbalance.per.broker.percentage.',
  },
  'auto.replica.balance.enable': {
    type: 'boolean',
    default: 'false',
    scope: 'controller',
    update: 'read-only',
    doc: 'Whether the controller starts a balance when a broker with a new id joins a cluster that has partitions. That balance evens out machines, racks, replica counts, disk use and leaders.',
  },
  'balance.max.concurrent.moves': {
    type: 'int',
    default: '10',
    min: 1,
    max: 1000,
    scope: 'controller',
    update: 'read-only',
    doc: 'Maximum number of partitions that a balance or a decommission moves at once, unless its request sets another limit. Raise it for many small partitions.',
  },
  'replica.placement.shared.machine.enable': {
    type: 'boolean',
    scope: 'controller',
    update: 'read-only',
    doc: 'Whether a partition may get several replicas on one machine (broker.machine.id) while fewer machines than replicas are registered. If false, such a request is rejected. If not set, it is true only if controller.quorum.voters, controller.quorum.bootstrap.servers and zookeeper.connect name no host but that of this node, as in a development cluster.',
    differs: 'Exists only in Milena.',
  },
  'leader.imbalance.check.interval.seconds': {
    type: 'long',
    default: '300',
    min: 1,
    scope: 'controller',
    update: 'read-only',
    doc: 'Interval in seconds at which the controller checks for partitions that are not led by their preferred replica. Applies if auto.leader.rebalance.enable is true.',
    differs: 'A check skips the brokers that were unfenced less than half an interval ago.',
  },
  'leader.imbalance.per.broker.percentage': {
    type: 'int',
    default: '10',
    min: 0,
    max: 100,
    scope: 'controller',
    update: 'read-only',
    doc: 'Threshold for automatic leader rebalancing, as a percentage of the partitions whose preferred replica is on a given broker. If more are led by other brokers, the controller moves their leadership back. A partition counts as imbalanced only if its preferred replica is active and in the ISR.',
    differs: 'Kafka in KRaft mode accepts this config but ignores it, and always restores every preferred leader.',
  },
  'metadata.max.idle.interval.ms': {
    type: 'int',
    default: '5000',
    min: 0,
    unit: 'milliseconds',
    scope: 'controller',
    update: 'read-only',
    doc: 'Interval in milliseconds at which the active controller writes a no-op record to an otherwise idle metadata log, so that metadata lag can be measured. 0 disables no-op records.',
    differs:
      "Kafka's default is 500. Each no-op record costs an fsync on every controller and wakes every node twice, which is most of the load of an idle cluster.",
  },
} as const satisfies KeyTable;
