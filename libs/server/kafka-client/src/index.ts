export { BrokerConnection, type ConnectionOptions, type RequestOptions } from './cluster/broker-connection';
export type { Leader } from './cluster/metadata-cache';
export { consumeInGroup, type Assignment } from './groups/consume-in-group';
export { KafkaClient, type KafkaClientOptions } from './kafka-client';
export { Fetcher, LOG_ENDS } from './records/fetcher';
export { PartitionClient, type AppendOutcome, type LogPosition } from './records/partition-client';
export { Producer } from './records/producer';
export { readRecords, recordsOf } from './records/read-records';
export { responseResult, type ResponseError } from './response-result';
