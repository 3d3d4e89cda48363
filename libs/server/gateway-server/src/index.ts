export { SCHEMA_LOOKUP_TIMEOUT_MS } from './records/record-serdes';
export { GatewayServer } from './gateway-server';
export { createRequestValidator, type AdminCaller } from '@milena/admin-api';
export { REQUEST_BYTES_MAX } from './requests/request-limits';
