import { join } from 'node:path';
import { failure, success, type ResolvedSchema, type Result } from '@milena/model';
import { SharedLimit, type PayloadOptions, type SchemaEngine, type SharedSchemaEngine } from '@milena/platform';
import { sizeOf, type Item, type WorkerRequest } from '../worker/worker-protocol';
import { convertItems } from './convert-items';
import { RequestQueue } from './request-queue';
import { DEFAULT_LIMITS, type SchemaLimits } from './schema-limits';

export interface SchemaEngineOptions extends Partial<SchemaLimits> {
  /** The script of the worker thread. Specs replace it to run a format that misbehaves. */
  readonly workerFile?: string;
}

/** What the principals of an engine share. */
interface EngineParts {
  readonly limits: SchemaLimits;
  readonly queue: RequestQueue;
  readonly queued: { readonly calls: SharedLimit; readonly bytes: SharedLimit };
}

/**
 * Creates an engine that runs the parsers in a worker thread (decision 85). The thread starts at the first call,
 * stops when it is idle, and keeps the process alive only during a call, so the engine needs no closing.
 */
export function createSharedSchemaEngine(options: SchemaEngineOptions): SharedSchemaEngine {
  // A file of this name lies beside this source file, and beside every bundle that contains it.
  const { workerFile = join(__dirname, 'schema-worker.js'), ...overrides } = options;
  const limits = { ...DEFAULT_LIMITS, ...overrides };
  const queue = new RequestQueue(workerFile, limits);
  const queued = { calls: new SharedLimit(limits.queuedCallsMax), bytes: new SharedLimit(limits.queuedBytesMax) };
  return (principal) => engineOf(principal, { limits, queue, queued });
}

/** Creates an engine for a process with one user, such as the CLI. */
export function createSchemaEngine(options: SchemaEngineOptions = {}): SchemaEngine {
  return createSharedSchemaEngine(options)('');
}

function engineOf(principal: string, { limits, queue, queued }: EngineParts): SchemaEngine {
  const send = (request: WorkerRequest) => queue.run(principal, request);

  /** Runs a call if it is within the limits. The method of the call determines `T`. */
  async function admit<T>(
    schemas: readonly ResolvedSchema[],
    items: readonly Item[],
    call: () => Promise<Result<unknown>>,
  ): Promise<Result<T>> {
    const { schemaBytesMax } = limits;
    if (schemas.some((schema) => sizeOf(schema) > schemaBytesMax))
      return failure('POLICY_VIOLATION', `The schema and its references exceed the limit of ${schemaBytesMax} bytes.`);
    const bytes = sizeOf([schemas, items]);
    if (!queued.calls.admits(principal, 1) || !queued.bytes.admits(principal, bytes))
      return failure('THROTTLING_QUOTA_EXCEEDED', 'Too many schemas and payloads wait to be parsed. Retry later.');
    queued.calls.add(principal, 1);
    queued.bytes.add(principal, bytes);
    const result = await call();
    queued.calls.add(principal, -1);
    queued.bytes.add(principal, -bytes);
    return result as Result<T>;
  }

  async function run(request: WorkerRequest): Promise<Result<unknown>> {
    const outcome = await send(request);
    return outcome.kind === 'responded' ? outcome.response : { ok: false, error: outcome.error };
  }

  const convert = <T>(schema: ResolvedSchema, items: readonly Item[], layout: PayloadOptions): Promise<Result<T>> =>
    admit([schema], items, () => convertItems(send, limits, { schema, items, options: layout }));

  return {
    parse: (schema) => admit([schema], [], () => run({ method: 'parse', schema })),
    serialize: (schema) => admit([schema], [], () => run({ method: 'serialize', schema })),
    async compare({ reader, writer }) {
      if (reader.type === writer.type)
        return admit([reader, writer], [], () => run({ method: 'compare', schema: reader, writer }));
      const description = `The reader is a schema of type ${reader.type}, but the writer has the type ${writer.type}.`;
      return success([{ kind: 'SCHEMA_TYPE_MISMATCH', path: '/', description }]);
    },
    decode: convert,
    encode: convert,
  };
}
