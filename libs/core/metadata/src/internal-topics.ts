/** The topic that holds groups and offsets. */
export const OFFSETS_TOPIC = '__consumer_offsets';
/** The topic that holds transactional ids. */
export const TRANSACTION_TOPIC = '__transaction_state';
/** The topic that holds what became of the records of share groups. */
export const SHARE_STATE_TOPIC = '__share_group_state';

const INTERNAL_TOPICS: ReadonlySet<string> = new Set([OFFSETS_TOPIC, TRANSACTION_TOPIC, SHARE_STATE_TOPIC]);

/** Whether a topic belongs to Kafka itself: brokers write it, clients only read it. */
export function isInternalTopic(name: string): boolean {
  return INTERNAL_TOPICS.has(name);
}
