export { KafkaListener, type KafkaListenerOptions } from './kafka-listener';
export { connectionLimits } from './connection-limits';
