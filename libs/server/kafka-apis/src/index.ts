export type { ApiPorts } from './api-ports';
export type { BrokerContext, TieringDescriber } from './broker-context';
export { ClientThrottle } from './client-quotas/client-throttle';
export { createConnectionQuota } from './client-quotas/connection-quota';
export { createApiHandler } from './create-api-handler';
export { checkedDeletion } from './records/delete-records';
export type { RequestHandler, RequestHandlerFactory } from './request-handler';
