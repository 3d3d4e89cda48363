import { Client, credentials, Metadata } from '@grpc/grpc-js';

const bytes = (value: Uint8Array) => Buffer.from(value);

/**
 * Calls one controller like an ordinary gRPC client: while the port is closed, most calls fail at once without a
 * connection attempt. Milena's own channels reconnect on every call, which would use a full core in a tight loop.
 */
export class GrpcCaller {
  #client;

  constructor({ host, port }: { host: string; port: number }) {
    this.#client = new Client(`${host}:${port}`, credentials.createInsecure(), {
      'grpc.use_local_subchannel_pool': 1,
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 200,
    });
  }

  /** Returns the encoded response or the error, like `Channel`. */
  unary(method: string, request: Uint8Array, { timeoutMs }: { timeoutMs: number }) {
    return new Promise<{ ok: true; value: Uint8Array } | { ok: false; error: Error }>((resolve) => {
      const deadline = Date.now() + timeoutMs;
      this.#client.makeUnaryRequest(method, bytes, bytes, request, new Metadata(), { deadline }, (error, value) =>
        resolve(error === null ? { ok: true, value: value! } : { ok: false, error }),
      );
    });
  }
}
