export { appendKafkaMetadata } from './append-kafka-metadata';
export { readKafkaMetadata } from './read-kafka-metadata';
