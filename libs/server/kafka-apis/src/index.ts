export type { ApiPorts } from './api-ports';
export type { BrokerContext } from './broker-context';
export { createConnectionQuota } from './client-quotas/connection-quota';
export { createApiHandler } from './create-api-handler';
export type { RequestHandler, RequestHandlerFactory } from './request-handler';
