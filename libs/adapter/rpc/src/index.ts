export { createGrpcConnector, type GrpcConnectorOptions } from './grpc-connector';
export { createGrpcServer, listenErrorText, type GrpcServer, type GrpcServerOptions } from './grpc-server';
export {
  createCallInstruments,
  type CallInstrumentsOptions,
  type CallStart,
  type ObserveCall,
  type ObservedCall,
} from './call-instruments';
export { grpcStatusCode } from './grpc-status';
export type { AuthenticateCaller } from './authenticated-call';
export { rethrowOutside } from './pass-through';
export { failureDetails, type FailureDetail } from './failure-details';
export { createHealthService, type HealthService } from './health-service';
export {
  createServiceClient,
  decodeMessage,
  methodPath,
  type CallOutcome,
  type ServiceClient,
  type TypedService,
  type UnaryHandlers,
} from './typed-service';
