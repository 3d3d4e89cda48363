export { createGrpcConnector, type GrpcConnectorOptions } from './grpc-connector';
export { createGrpcServer, listenErrorText, type GrpcServer, type GrpcServerOptions } from './grpc-server';
export { createCallInstruments, type ObserveCall } from './call-instruments';
export { grpcStatusCode } from './grpc-status';
export type { AuthenticateCaller } from './authenticated-call';
export { rethrowOutside } from './pass-through';
export { failureDetails } from './failure-details';
export { createHealthService, OVERALL_HEALTH, type HealthService } from './health-service';
export { createServiceClient, decodeMessage, methodPath } from './typed-service';
