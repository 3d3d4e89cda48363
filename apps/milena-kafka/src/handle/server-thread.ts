import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { ServerAddress } from '../control/json-lines';

/** Where a runner's global set-up tells its workers of the server they share. */
export const SHARED_SERVER = 'MILENA_KAFKA_SERVER';

/** A server that has no cluster yet. */
export interface ServerThread {
  readonly address: ServerAddress;
  stop(): Promise<unknown>;
}

/** Starts a thread, which dies with this process however that ends, and never keeps it alive. What it throws is thrown here. */
export async function startServerThread(): Promise<ServerThread> {
  // Without the loaders and hooks that the runner was started with; with a small heap, as in decision 52.
  const options = { execArgv: [], env: {}, resourceLimits: { maxYoungGenerationSizeMb: 6 } };
  const worker = new Worker(join(__dirname, 'thread.js'), options);
  const [address] = (await once(worker, 'message')) as [ServerAddress];
  worker.unref();
  return { address, stop: () => worker.terminate() };
}
