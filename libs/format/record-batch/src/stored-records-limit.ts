/**
 * Maximum decompressed size of the records of a batch that is already in a log: the highest value that
 * `max.decompressed.message.bytes` can have, in Milena and in Apache Kafka. A reader of stored batches must not use the
 * topic's current limit, which may be lower than the one under which the batch was accepted.
 */
export const STORED_RECORDS_BYTES_MAX = 2_147_483_639;
