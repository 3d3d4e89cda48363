import type { KeyTable } from '../key-definition';

/** Name of the topic config that holds the throttle of the topic's reassignments in progress, in bytes per second. */
export const REASSIGNMENT_THROTTLE_KEY = 'reassignment.throttled.rate';

const THROTTLED_REPLICAS = {
  type: 'list',
  default: '',
  form: { pattern: /^(\*|(\d+:\d+)?(,(\d+:\d+)?)*)$/, text: '* or partition:broker pairs separated by commas' },
  scope: 'topic',
  update: 'cluster-wide',
} as const;

/** Topic configs that throttle replication. */
export const TOPIC_THROTTLE_KEYS = {
  'follower.replication.throttled.replicas': {
    ...THROTTLED_REPLICAS,
    doc: "The replicas to which their broker's follower.replication.throttled.rate applies while they are followers (KIP-73).",
  },
  'leader.replication.throttled.replicas': {
    ...THROTTLED_REPLICAS,
    doc: "The replicas to which their broker's leader.replication.throttled.rate applies while they are leaders (KIP-73).",
  },
  [REASSIGNMENT_THROTTLE_KEY]: {
    type: 'long',
    min: 1,
    unit: 'bytes',
    scope: 'topic',
    update: 'cluster-wide',
    doc: "Limit on the bytes per second that each broker sends, and that it receives, for the replicas that reassignments add to this topic, in place of replica.reassignment.max.bytes.per.second. `milena topic reassign --throttle` sets it, and the controller deletes it when the topic's last reassignment ends.",
    differs: 'Not a Kafka config. DescribeConfigs lists it only while it is set.',
  },
} as const satisfies KeyTable;
