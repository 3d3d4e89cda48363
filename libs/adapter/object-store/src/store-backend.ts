import type { ByteRange, ObjectPage, StoreErrorKind } from '@milena/platform';

/** A failure whose kind is known. Any other error that a backend throws counts as `unavailable`. */
export class StoreFailure extends Error {
  constructor(
    readonly kind: StoreErrorKind,
    reason: string,
  ) {
    super(reason);
  }
}

/** One call to a backend. */
export interface StoreCall {
  /** Aborts when the call has failed for any reason, including the timeout and the caller's signal. */
  readonly signal: AbortSignal;
  /** Restarts the timeout, after a step of which the call has a limited number. */
  reportProgress(): void;
  /** Restarts the timeout after a step that the store could repeat for ever, unless the call has lasted ten timeouts. */
  reportOpenEndedStep(): void;
}

/** The content of an object. The iteration throws before it would yield more or less than `sizeBytes`. */
export interface ObjectContent {
  readonly sizeBytes: number;
  readonly pieces: AsyncIterable<Uint8Array>;
}

/** The operations of `ObjectStore` on one kind of storage. They get valid arguments, may throw, and may hang. */
export interface StoreBackend {
  put(key: string, content: ObjectContent, options: { readonly ifAbsent: boolean }, call: StoreCall): Promise<void>;
  get(key: string, bytesMax: number, call: StoreCall): Promise<Buffer>;
  getRange(key: string, range: ByteRange, call: StoreCall): Promise<Buffer>;
  list(prefix: string, after: string | undefined, call: StoreCall): Promise<ObjectPage>;
  delete(keys: readonly string[], call: StoreCall): Promise<void>;
  /** `sourceUrl` has the scheme of this backend. */
  copyFrom(sourceUrl: string, keys: CopyKeys, call: StoreCall): Promise<void>;
}

/** The failure of a `get` whose object exceeds `bytesMax`. */
export function tooLarge(bytesMax: number): StoreFailure {
  return new StoreFailure('rejected', `the object is larger than ${bytesMax} bytes`);
}

/** The key of an object in its store, and the key of its copy. */
export interface CopyKeys {
  readonly key: string;
  readonly newKey: string;
}
