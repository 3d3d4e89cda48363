// Calls grpc.health.v1.Health/Check on this container's service, and exits with 0 only if the status is SERVING.
// Set HEALTH_ADDRESS (host:port) if the service does not listen on its default port.
'use strict';
const grpc = require('@grpc/grpc-js');

const PORTS = { 'controller-quorum': 9093, broker: 9094, 'admin-gateway': 9644, 'zookeeper-shim': 9095 };
const SERVING = 1;

const { HEALTH_ADDRESS = `127.0.0.1:${PORTS[process.env.MILENA_APP] ?? PORTS.broker}` } = process.env;
const client = new grpc.Client(HEALTH_ADDRESS, grpc.credentials.createInsecure());
client.makeUnaryRequest(
  '/grpc.health.v1.Health/Check',
  () => Buffer.alloc(0), // HealthCheckRequest without a service name checks the entire server
  (bytes) => bytes[1], // HealthCheckResponse: field 1, varint, the status
  {},
  { deadline: Date.now() + 3000 },
  (error, status) => process.exit(error === null && status === SERVING ? 0 : 1),
);
