export { appendKafkaMetadata } from './append-kafka-metadata';
export { readKafkaLogEnd, readKafkaMetadata } from './read-kafka-metadata';
export { planUndo } from './undo/plan-undo';
export { completeReplicas } from './undo/returned-partition';
export { undoDelta } from './undo/undo-delta';
