export { BrokerConnection, type ConnectionOptions, type RequestOptions } from './cluster/broker-connection';
export { consumeInGroup, type Assignment } from './groups/consume-in-group';
export { KafkaClient, type KafkaClientOptions } from './kafka-client';
export { Fetcher, LOG_ENDS } from './records/fetcher';
export { Producer } from './records/producer';
export { readRecords } from './records/read-records';
export { responseResult, type ResponseError } from './response-result';
