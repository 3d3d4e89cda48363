export { DEFAULT_BROKER_LIMITS, type Registrar } from '@milena/broker-lifecycle';
export type { GroupCoordinators } from '@milena/group-coordinator';
export {
  createApiHandler,
  createConnectionQuota,
  type ApiPorts,
  type BrokerContext,
  type RequestHandler,
} from '@milena/kafka-apis';
export type { SourceAccess } from '@milena/mirror-fetcher';
export type { AppendOutcome } from '@milena/replica-manager';
export { describeGroup, groupPositions } from './admin/admin-groups';
export { BrokerServer, type BrokerServerOptions } from './broker-server';
export type { AbandonedReplicas } from '@milena/replica-manager';
