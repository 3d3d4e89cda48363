import type { DecodedPayload, Incompatibility, ResolvedSchema, Result, SchemaForms } from '@milena/model';
import type { PayloadOptions } from '@milena/platform';

/** A payload to decode, or a JSON text to encode. */
export type Item = Uint8Array | string;

/** A message to the worker thread, which handles one at a time. */
export type WorkerRequest =
  | { readonly method: 'parse' | 'serialize'; readonly schema: ResolvedSchema }
  | { readonly method: 'compare'; readonly schema: ResolvedSchema; readonly writer: ResolvedSchema }
  | {
      readonly method: 'convert';
      readonly schema: ResolvedSchema;
      readonly items: readonly Item[];
      readonly options: PayloadOptions;
      /** The response ends with the item at which its results reach this size. */
      readonly bytesMax: number;
    };

/** The outcome of converting one item. */
export type Converted = Result<DecodedPayload | Uint8Array>;

/** The response to a request. `convert` returns the results of a prefix of its items, of at least one if there is any. */
export type WorkerResponse = Result<SchemaForms | string | readonly Incompatibility[] | readonly Converted[]>;

/** A message from the worker thread. */
export interface WorkerMessage {
  readonly response: WorkerResponse;
  /** What the thread holds after the request, on and off the heap, including garbage. */
  readonly memoryBytes: number;
}

export interface WorkerData {
  /** One shared number, from which the engine learns what a stopped thread was doing: a step, or an item's index. */
  readonly progress: Int32Array;
  readonly payloadBytesMax: number;
  readonly outputBytesMax: number;
}

/** The thread starts, loads a format, or waits. No untrusted input is involved, so the time does not count. */
export const STEP_LOADING = -2;
/** The thread parses, prints or compares schemas. */
export const STEP_SCHEMA = -1;

/** Approximate size in bytes of the strings and byte arrays in a message. */
export function sizeOf(value: unknown): number {
  if (typeof value === 'string' || ArrayBuffer.isView(value)) return (value as Item).length;
  if (typeof value !== 'object' || value === null) return 0;
  return Object.values(value).reduce((sum: number, each) => sum + sizeOf(each), 0);
}
