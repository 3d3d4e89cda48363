/**
 * Maximum decompressed size of the records of a batch that is already in a log: the most that a produced batch may
 * have under any configuration, and the size of Apache Kafka's largest record. A reader of stored batches must not use the
 * topic's current limit, which may be lower than the one under which the batch was accepted.
 */
export const STORED_RECORDS_BYTES_MAX = 2_147_483_639;
