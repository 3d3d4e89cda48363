export { GatewayServer } from './gateway-server';
export type { AdminCaller } from './admin-method';
export { REQUEST_BYTES_MAX } from './requests/request-limits';
