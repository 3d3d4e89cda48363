import { idleKeys } from '../idle-keys';

/** Kafka configs for quota windows, Java plugin classes and metrics reporters, which have no effect in Milena. */
export const QUOTA_KEYS = {
  ...idleKeys('Milena throttles replication without a sampling window.', {
    'replication.quota.window.num': { type: 'int', default: '11' },
    'replication.quota.window.size.seconds': { type: 'int', default: '1' },
  }),
  ...idleKeys(
    'Milena limits moves between log directories without a sampling window; see replica.alter.log.dirs.io.max.bytes.per.second.',
    {
      'alter.log.dirs.replication.quota.window.num': { type: 'int', default: '11' },
      'alter.log.dirs.replication.quota.window.size.seconds': { type: 'int', default: '1' },
    },
  ),
  ...idleKeys('the controller mutation quota uses the same window as all other quotas; see quota.window.num.', {
    'controller.quota.window.num': { type: 'int', default: '11' },
    'controller.quota.window.size.seconds': { type: 'int', default: '1' },
  }),
  ...idleKeys('Milena cannot load Java plugin classes.', {
    'alter.config.policy.class.name': { type: 'class' },
    'client.quota.callback.class': { type: 'class' },
    'create.topic.policy.class.name': { type: 'class' },
  }),
  ...idleKeys('Milena has no JMX or metrics reporters; it serves Prometheus metrics over HTTP.', {
    'kafka.metrics.polling.interval.secs': { type: 'int', default: '10' },
    'kafka.metrics.reporters': { type: 'list', default: '' },
    'metric.reporters': { type: 'list', default: 'org.apache.kafka.common.metrics.JmxReporter' },
    'metrics.num.samples': { type: 'int', default: '2' },
    'metrics.recording.level': { type: 'string', default: 'INFO' },
    'metrics.sample.window.ms': { type: 'long', default: '30000' },
  }),
} as const;
