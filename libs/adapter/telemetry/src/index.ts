export { createLogger, logLevel } from './pino-logger';
export { createTracing } from './tracing';
export { createServiceTelemetry, type ServiceTelemetry } from './service-telemetry';
export { runService, type Service } from './run-service';
export { createPublicHealthHandler, type MonitorHandler } from './monitor-handler';
export { createMonitorServer, type MonitorServer } from './monitor-server';
export { limitPipelining } from './pipelining-limit';
export { whyNotInSync } from './readiness';
