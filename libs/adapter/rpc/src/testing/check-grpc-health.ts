import { createGrpcConnector } from '../grpc-connector';

/** The timeout of a health check, long enough for a busy machine. */
const TIMEOUT_MS = 30_000;

/**
 * Checks the health of the server on a port of 127.0.0.1. Resolves to its status, or to a failure reason such as
 * `refused`.
 */
export async function checkGrpcHealth(port: number): Promise<string> {
  const channel = createGrpcConnector().connect({ host: '127.0.0.1', port }, 'health');
  const outcome = await channel.unary('/grpc.health.v1.Health/Check', new Uint8Array(), { timeoutMs: TIMEOUT_MS });
  channel.close();
  if (!outcome.ok) return outcome.error.reason;
  return outcome.value[1] === 1 ? 'SERVING' : 'NOT_SERVING';
}
