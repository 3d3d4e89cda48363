export { createControllerServer, type ControllerServer } from './controller-server';
export type { ControllerServerConfig, ControllerServerOptions } from './controller-server-options';
export { znodeWriteLimits } from './znodes/write-limits';
export { brokerFailure } from './tracing/broker-failure';
