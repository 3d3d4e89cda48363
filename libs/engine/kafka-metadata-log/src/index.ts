export { appendKafkaMetadata } from './append-kafka-metadata';
export { readKafkaLogEnd, readKafkaMetadata } from './read-kafka-metadata';
