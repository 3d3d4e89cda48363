const MIB = 1024 * 1024;

/** The limits of a schema engine. A text counts one byte for each UTF-16 code unit. */
export interface SchemaLimits {
  /** CPU time for one schema, one comparison or one payload. All payloads of a call may take three times as much. */
  readonly cpuMsMax: number;
  /** Memory, on and off the heap, that one schema, one comparison or one payload may add to the process. */
  readonly memoryBytesMax: number;
  /** Size of a schema together with the schemas that it references. */
  readonly schemaBytesMax: number;
  /** Size of one payload or JSON text, before and after its conversion. */
  readonly payloadBytesMax: number;
  /** Size of all results of one call. */
  readonly outputBytesMax: number;
  /** CPU time after which a call of `decode` leaves its remaining payloads to another call. */
  readonly decodeTurnCpuMs: number;
  /** Number of calls that wait for the worker thread. One principal gets half of it, and of `queuedBytesMax`. */
  readonly queuedCallsMax: number;
  /** Size of the schemas and payloads of the calls that wait. A single call may exceed it. */
  readonly queuedBytesMax: number;
  /** Time without a call after which the worker thread is stopped. */
  readonly idleMs: number;
}

export const DEFAULT_LIMITS: SchemaLimits = {
  cpuMsMax: 5_000,
  memoryBytesMax: 256 * MIB,
  schemaBytesMax: 4 * MIB,
  payloadBytesMax: 16 * MIB,
  outputBytesMax: 64 * MIB,
  decodeTurnCpuMs: Infinity,
  queuedCallsMax: 1_000,
  queuedBytesMax: 128 * MIB,
  idleMs: 30_000,
};

/**
 * The limits of an engine that decodes records for many callers at once. A payload of a few bytes can decode to
 * megabytes. Every call in flight holds its own results, and its caller checks its deadline only between two calls.
 */
export const SHARED_ENGINE_LIMITS: Partial<SchemaLimits> = {
  payloadBytesMax: 4 * MIB,
  outputBytesMax: MIB,
  decodeTurnCpuMs: 100,
};
