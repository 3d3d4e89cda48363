import { idleKeys } from '../idle-keys';

/** Quotas, policies and reporters that Kafka loads as classes or samples over time. */
export const QUOTA_KEYS = idleKeys(
  'there are no quotas for replicas, changes of metadata are counted over the window of all other quotas, and no classes are loaded; metrics are served over HTTP.',
  {
    'alter.config.policy.class.name': { type: 'class' },
    'alter.log.dirs.replication.quota.window.num': { type: 'int', default: '11' },
    'alter.log.dirs.replication.quota.window.size.seconds': { type: 'int', default: '1' },
    'client.quota.callback.class': { type: 'class' },
    'controller.quota.window.num': { type: 'int', default: '11' },
    'controller.quota.window.size.seconds': { type: 'int', default: '1' },
    'create.topic.policy.class.name': { type: 'class' },
    'kafka.metrics.polling.interval.secs': { type: 'int', default: '10' },
    'kafka.metrics.reporters': { type: 'list', default: '' },
    'metric.reporters': { type: 'list', default: 'org.apache.kafka.common.metrics.JmxReporter' },
    'metrics.num.samples': { type: 'int', default: '2' },
    'metrics.recording.level': { type: 'string', default: 'INFO' },
    'metrics.sample.window.ms': { type: 'long', default: '30000' },
    'replica.selector.class': { type: 'string' },
    'replication.quota.window.num': { type: 'int', default: '11' },
    'replication.quota.window.size.seconds': { type: 'int', default: '1' },
    // Set while replicas are moved (kafka-reassign-partitions --throttle), never in a file.
    'follower.replication.throttled.rate': { type: 'long', min: 0, update: 'cluster-wide' },
    'leader.replication.throttled.rate': { type: 'long', min: 0, update: 'cluster-wide' },
  },
);
