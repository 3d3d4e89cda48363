import type { ProducerState } from '@milena/replication';
import type { LogState } from '../state/log-state';

/** What decides whether a producer of a log has expired. */
export type ProducerExpiry = Pick<LogState, 'config' | 'options'>;

/**
 * Bounds the memory of a replay, or of a follower that catches up. Both can apply the batches of months, with far more
 * producers than the leader ever knew at once, before the next periodic expiry.
 */
export function expireProducersEarly(producers: ProducerState, { config, options }: ProducerExpiry): void {
  if (producers.isExpiryDue) producers.expire(options.clock.wallMs(), config.producerIdExpirationMs);
}
