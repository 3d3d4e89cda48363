export { checkGrpcHealth } from './check-grpc-health';
export { BARE_SERVER } from './bare-server';
