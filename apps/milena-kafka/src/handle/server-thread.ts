import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { ServerAddress } from '../control/json-lines';

/** Environment variable in which a test runner's global setup passes the shared server's address to its workers. */
export const SHARED_SERVER = 'MILENA_KAFKA_SERVER';

/** A worker thread that runs the server, initially without clusters. */
export interface ServerThread {
  readonly address: ServerAddress;
  stop(): Promise<unknown>;
}

/**
 * Starts the server in a worker thread, which exits with this process and never keeps it alive. Errors of the thread
 * are rethrown here.
 */
export async function startServerThread(): Promise<ServerThread> {
  // Do not inherit the test runner's loaders and hooks. Use a small young generation (decision 52).
  const options = { execArgv: [], env: {}, resourceLimits: { maxYoungGenerationSizeMb: 6 } };
  const worker = new Worker(join(__dirname, 'thread.js'), options);
  const [address] = (await once(worker, 'message')) as [ServerAddress];
  worker.unref();
  return { address, stop: () => worker.terminate() };
}
