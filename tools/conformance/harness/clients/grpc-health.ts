// grpc.health.v1.Health/Check through plain grpc-js, without our own client code.
import { createRequire } from 'node:module';
import type * as Grpc from '@grpc/grpc-js';

const grpc: typeof Grpc = createRequire(import.meta.url)('@grpc/grpc-js');
const statuses = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'];

/** Status text of the whole server at `host:port`; rejects without a response within two seconds. */
export function health(address: string) {
  const client = new grpc.Client(address, grpc.credentials.createInsecure());
  return new Promise<string | undefined>((resolve, reject) => {
    client.makeUnaryRequest(
      '/grpc.health.v1.Health/Check',
      () => Buffer.alloc(0), // HealthCheckRequest without a service: the server as a whole
      (bytes) => statuses[bytes.length === 0 ? 0 : bytes[1]!], // field 1, varint: status
      {},
      { deadline: Date.now() + 2_000 },
      (error, status) => {
        client.close();
        if (error === null) resolve(status);
        else reject(error);
      },
    );
  });
}
