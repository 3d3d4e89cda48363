export { checkGrpcHealth } from './check-grpc-health';
