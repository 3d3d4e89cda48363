/** The replica id with which tools send Fetch and ListOffsets to followers (Kafka's DEBUGGING_CONSUMER_ID). */
export const DEBUGGING_REPLICA_ID = -2;
