export { createGatewayServer, type GatewayServer, type GatewayServerOptions } from './gateway-server';
export type { AdminCall, AdminCaller, AdminMethod } from './admin-method';
