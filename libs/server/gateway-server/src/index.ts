export { createGatewayServer, type GatewayServer, type GatewayServerOptions } from './gateway-server';
export type { AdminCall, AdminCaller, AdminMethod } from './admin-method';
export { REQUEST_BYTES_MAX } from './request-limits';
