import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

/** Source code of the worker thread. It is a string so that it needs no separate bundle. */
const PROGRAM = `
  const { parentPort, workerData: { name, bytes, options } } = require('node:worker_threads');
  try {
    const { buffer, engine } = require('node:zlib')[name](bytes, options);
    parentPort.postMessage({ buffer, engine: { bytesWritten: engine.bytesWritten } }, [buffer.buffer]);
  } catch ({ code }) {
    parentPort.postMessage({ code });
  }`;

/** The result of a zlib call with the `info` option. */
export interface ZlibResult {
  readonly buffer: Buffer;
  readonly engine: { readonly bytesWritten: number };
}

export interface ZlibError {
  readonly code?: string;
}

/**
 * Runs a zlib function with a very large output in a short-lived worker thread. Its garbage is then not collected on
 * the main thread, where the pause would stall all clients. Rejects if the thread cannot be started.
 */
export async function callInWorker(
  name: 'gunzipSync' | 'zstdDecompressSync',
  input: Buffer,
  options: { readonly info: true },
): Promise<ZlibResult | ZlibError> {
  // Copy the input: posting a view would copy its entire underlying buffer.
  const bytes = new Uint8Array(input);
  const workerData = { name, bytes, options };
  const worker = new Worker(PROGRAM, { eval: true, workerData, transferList: [bytes.buffer], env: {}, execArgv: [] });
  const [outcome] = (await once(worker, 'message')) as [ZlibResult | ZlibError];
  if (!('buffer' in outcome)) return outcome;
  // A Buffer arrives as a plain Uint8Array.
  const { buffer, byteOffset, length } = outcome.buffer;
  return { ...outcome, buffer: Buffer.from(buffer, byteOffset, length) };
}
