import { REASSIGNMENT_THROTTLE_KEY, type TopicConfig } from '@milena/config-schema';

/** The side of replication that a throttle limits: what a leader sends, or what a follower fetches. */
export type ThrottleSide = 'leader' | 'follower';

/** The throttle configs of a topic, as they concern one broker. */
export interface ThrottleSettings {
  /** The partitions whose replica on this broker is in `leader.` or `follower.replication.throttled.replicas`. */
  readonly listed: Readonly<Record<ThrottleSide, ReadonlySet<number> | 'all'>>;
  /** `reassignment.throttled.rate` in bytes per second; undefined if it is not set. */
  readonly reassignmentRate: number | undefined;
}

/** Reads the throttle configs of a topic for the broker `nodeId`. */
export function throttleSettings(config: TopicConfig, nodeId: number): ThrottleSettings {
  const listed = (side: ThrottleSide): ReadonlySet<number> | 'all' => {
    const items = config.list(`${side}.replication.throttled.replicas`);
    if (items.includes('*')) return 'all';
    const pairs = items.map((item) => item.split(':').map(Number));
    return new Set(pairs.flatMap(([partition, broker]) => (broker === nodeId ? (partition ?? []) : [])));
  };
  return {
    listed: { leader: listed('leader'), follower: listed('follower') },
    reassignmentRate: config.number(REASSIGNMENT_THROTTLE_KEY),
  };
}
