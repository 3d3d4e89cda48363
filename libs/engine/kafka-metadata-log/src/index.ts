export { appendKafkaMetadata } from './append-kafka-metadata';
export { readKafkaLogEnd, readKafkaMetadata } from './read-kafka-metadata';
export { ZOOKEEPER_LEVEL, type KafkaLevel } from './undo/kafka-support';
export { planUndo } from './undo/plan-undo';
export { completeReplicas } from './undo/returned-partition';
export { undoDelta } from './undo/undo-delta';
