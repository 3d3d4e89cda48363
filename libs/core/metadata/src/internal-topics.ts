/** The internal topic that stores group metadata and committed offsets. */
export const OFFSETS_TOPIC = '__consumer_offsets';
/** The internal topic that stores the state of transactions. */
export const TRANSACTION_TOPIC = '__transaction_state';
/** The internal topic that stores the delivery state of share groups. */
export const SHARE_STATE_TOPIC = '__share_group_state';

const INTERNAL_TOPICS: ReadonlySet<string> = new Set([OFFSETS_TOPIC, TRANSACTION_TOPIC, SHARE_STATE_TOPIC]);

/** Whether a topic is one of Kafka's internal topics, which brokers write and clients can only read. */
export function isInternalTopic(name: string): boolean {
  return INTERNAL_TOPICS.has(name);
}
