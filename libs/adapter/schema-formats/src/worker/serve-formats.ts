import { createHash } from 'node:crypto';
import { getHeapStatistics } from 'node:v8';
import { parentPort, workerData } from 'node:worker_threads';
import { failure, success, type ErrorName, type Result, type SchemaForms, type SchemaType } from '@milena/model';
import type { SchemaFormat } from '../schema-format';
import { ParsedSchemas } from './parsed-schemas';
import {
  sizeOf,
  STEP_LOADING,
  STEP_SCHEMA,
  type Converted,
  type WorkerData,
  type WorkerMessage,
  type WorkerRequest,
  type WorkerResponse,
} from './worker-protocol';

/** After this time the thread returns the items that it has converted, so that other calls get their turn. */
const SLICE_MS = 100;
/** A parser's message, and each reason of a comparison, may quote the whole input. */
const MESSAGE_LENGTH_MAX = 2_000;
const REASONS_MAX = 100;
/**
 * The size of a schema's two forms: a base, and a multiple of its text. The forms may repeat a long name for each field,
 * and every request that waits for a comparison retains them.
 */
const FORMS_MAX = { baseBytes: 256 * 1024, factor: 8 };

/** Loads each format at its first use. */
export type FormatTable = Readonly<Partial<Record<SchemaType, () => Promise<SchemaFormat<unknown>>>>>;

const clipped = (text: string): string =>
  text.length <= MESSAGE_LENGTH_MAX ? text : `${text.slice(0, MESSAGE_LENGTH_MAX)}...`;

/** Runs a format's method on untrusted input. An exception becomes a failure with `code`. */
function guarded<T>(code: ErrorName, bytesMax: number, run: () => Result<T>): Result<T> {
  let result: Result<T>;
  try {
    result = run();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    result = message.includes('Maximum call stack size')
      ? failure('POLICY_VIOLATION', 'The input exceeds the limit on nesting depth.')
      : failure(code, message);
  }
  if (result.ok)
    return sizeOf(result.value) <= bytesMax
      ? result
      : failure('POLICY_VIOLATION', `The result exceeds the size limit of ${bytesMax} bytes.`);
  return failure(result.error.code, clipped(result.error.message));
}

function convert(
  format: SchemaFormat<unknown>,
  parsed: unknown,
  { items, options, bytesMax }: Extract<WorkerRequest, { method: 'convert' }>,
): Converted[] {
  const { progress, payloadBytesMax } = workerData as WorkerData;
  const endMs = performance.now() + SLICE_MS;
  const results: Converted[] = [];
  let bytes = 0;
  for (const [index, item] of items.entries()) {
    Atomics.store(progress, 0, index);
    const result = guarded('INVALID_RECORD', payloadBytesMax, (): Converted => {
      if (typeof item !== 'string') return format.decode(parsed, item, options);
      const encoded = format.encode(parsed, item, options);
      // Posting a view would copy its entire underlying buffer.
      return encoded.ok ? success(new Uint8Array(encoded.value)) : encoded;
    });
    results.push(result);
    bytes += sizeOf(result);
    if (bytes >= bytesMax || performance.now() > endMs) break;
  }
  return results;
}

function withHashedKeys({ keys, ...texts }: SchemaForms): SchemaForms {
  const digest = (key: string): string => createHash('sha256').update(key).digest('base64');
  return {
    ...texts,
    keys: { asWritten: digest(keys.asWritten), sorted: digest(keys.sorted), normalized: digest(keys.normalized) },
  };
}

function handle(format: SchemaFormat<unknown>, cache: ParsedSchemas, request: WorkerRequest): WorkerResponse {
  const parsed = cache.parse(format, request.schema);
  if (!parsed.ok) return parsed;
  switch (request.method) {
    case 'parse': {
      const bytesMax = FORMS_MAX.baseBytes + FORMS_MAX.factor * request.schema.text.length;
      return guarded('INVALID_REQUEST', bytesMax, () => success(withHashedKeys(format.forms(parsed.value))));
    }
    case 'serialize':
      return success(format.serialize(parsed.value));
    case 'compare': {
      const writer = cache.parse(format, request.writer);
      if (!writer.ok) return writer;
      const reasons = format.compare({ reader: parsed.value, writer: writer.value }).slice(0, REASONS_MAX);
      return success(
        reasons.map((reason) => ({ ...reason, path: clipped(reason.path), description: clipped(reason.description) })),
      );
    }
    case 'convert':
      return success(convert(format, parsed.value, request));
  }
}

/** Serves the requests of a `SchemaThread` in the current worker thread. */
export function serveFormats(formats: FormatTable): void {
  const { progress, outputBytesMax } = workerData as WorkerData;
  const cache = new ParsedSchemas();
  async function respond(request: WorkerRequest): Promise<WorkerResponse> {
    const format = await formats[request.schema.type]?.();
    if (format === undefined) return failure('INVALID_REQUEST', `Unknown schema type ${request.schema.type}.`);
    Atomics.store(progress, 0, STEP_SCHEMA);
    // `convert` limits the size of each item, so that a large one does not fail the others.
    const bytesMax = request.method === 'convert' ? Infinity : outputBytesMax;
    const response = guarded('INVALID_REQUEST', bytesMax, () => handle(format, cache, request));
    Atomics.store(progress, 0, STEP_LOADING);
    return response;
  }
  // A format that fails to load ends the thread with an unhandled rejection, which the engine reports.
  parentPort?.on('message', (request: WorkerRequest) => {
    void respond(request).then((response) => {
      const heap = getHeapStatistics();
      const message: WorkerMessage = { response, memoryBytes: heap.used_heap_size + heap.external_memory };
      parentPort?.postMessage(message);
    });
  });
}
