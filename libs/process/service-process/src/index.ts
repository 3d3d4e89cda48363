export { clientConnectionsMax } from './client-connections-max';
export { createObserverNode, formatObserverStorage } from './observer-node';
export type { RoleOptions, ServiceNode } from './service-node';
export {
  runConfiguredService,
  runServiceProcess,
  type ConfiguredService,
  type CreateService,
  type MonitoredNode,
} from './run-service-process';
export { runSupervisor, type SupervisorParts, type SupervisorService } from './run-supervisor';
export { createMonitoredService, type ServiceParts } from './monitored-service';
export { nodeNameInTraces } from './node-name-in-traces';
export { InSyncLatch } from './in-sync-latch';
export { createNodeAttachment } from './create-node-attachment';
export { NodeSecurity } from './security/node-security';
export { ApiListeners } from './api-listeners/api-listeners';
export { isCrossOrigin } from './api-listeners/cross-origin';
export { createHttpServer, type HttpHandler } from './api-listeners/http-server';
export {
  identifyCallers,
  verifyHeader,
  type ApiCaller,
  type CredentialSource,
  type IdentifyCaller,
} from './api-listeners/identify-callers';
export { whyNoQuorum } from './api-listeners/why-no-quorum';
export { createServicePlatform } from './service-platform';
export { shutdownStallTimeoutMs, stopChild } from '@milena/telemetry';
