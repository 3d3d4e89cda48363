export { createKafkaListener, type KafkaListener, type KafkaListenerOptions } from './kafka-listener';
export type { ResponseFrame, FrameHandler, KafkaConnection } from './kafka-connection';
export type { ConnectionLimits } from './connection-limits';
export { connectionLimits } from './connection-limits';
