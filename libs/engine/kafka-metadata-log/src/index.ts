export { appendKafkaMetadata } from './append-kafka-metadata';
export { readKafkaMetadata, type KafkaMetadata } from './read-kafka-metadata';
