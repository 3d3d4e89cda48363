/**
 * Why a call to an object store failed.
 * - `not-found`: the object does not exist. A missing bucket is `rejected`.
 * - `exists`: a `put` with `ifAbsent` found an object.
 * - `denied`: there are no credentials, or the store rejects them or the operation.
 * - `throttled`: the store demands fewer requests.
 * - `unavailable`: the store cannot be reached, failed, or made no progress in time.
 * - `rejected`: the store refuses the request for another reason, which a retry is unlikely to remove.
 * - `aborted`: the caller's signal aborted, or the body of a `put` failed.
 */
export type StoreErrorKind = 'not-found' | 'exists' | 'denied' | 'throttled' | 'unavailable' | 'rejected' | 'aborted';

/** A failed call to an object store. The message names the store, the operation and the key, and has no secret. */
interface StoreError {
  readonly kind: StoreErrorKind;
  readonly message: string;
}

/** The outcome of a call to an object store. */
export type StoreResult<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: StoreError };

/** The content of a large object, which the store takes piece by piece, as fast as it can send it. */
export interface ObjectBody {
  readonly sizeBytes: number;
  /** Resolves to the next piece, which the store may keep, or to undefined if the body cannot be completed. */
  next(): Promise<Uint8Array | undefined>;
}

/** A part of an object, in bytes. */
export interface ByteRange {
  readonly position: number;
  readonly length: number;
}

/** One page of a listing, in ascending order of keys. */
export interface ObjectPage {
  readonly objects: readonly { readonly key: string; readonly sizeBytes: number }[];
  /** Whether more keys follow the last one of this page. */
  readonly hasMore: boolean;
}

/**
 * The objects below one URL of an object store such as S3. Keys are relative to that URL and satisfy `isObjectKey`;
 * a key must not be the directory of another key, as `a` is of `a/b`. An object is visible completely or not at all,
 * and reads and listings see every finished write.
 *
 * No method rejects or retries. Every call ends: it fails as `unavailable` if it makes no progress for the store's
 * timeout. A write that failed as `unavailable` or `aborted` may have taken effect, or may take effect later.
 */
export interface ObjectStore {
  /** For example `s3://bucket/prefix` or `file:///var/lib/milena/remote`, without a slash at the end. */
  readonly url: string;
  /** Writes an object of at most 5 GiB durably. Not every S3-compatible store honours `ifAbsent`. */
  put(
    key: string,
    body: Uint8Array | ObjectBody,
    options: { readonly signal: AbortSignal; readonly ifAbsent?: boolean },
  ): Promise<StoreResult<void>>;
  /** Reads a whole object. Fails as `rejected` if it is larger than `bytesMax`. */
  get(key: string, bytesMax: number, signal: AbortSignal): Promise<StoreResult<Buffer>>;
  /** Reads a part of an object. The result is shorter than the range if the object ends before the range does. */
  getRange(key: string, range: ByteRange, signal: AbortSignal): Promise<StoreResult<Buffer>>;
  /** Lists at most 1,000 objects whose keys begin with `prefix` and are greater than `after`. */
  list(prefix: string, after: string | undefined, signal: AbortSignal): Promise<StoreResult<ObjectPage>>;
  /** Deletes at most 1,000 objects, in any order. A missing object is not an error. After a failure, some may remain. */
  delete(keys: readonly string[], signal: AbortSignal): Promise<StoreResult<void>>;
  /** Copies the object `key` of a store of the same service, without downloading it. `newKey` defaults to `key`. */
  copyFrom(source: ObjectStore, key: string, signal: AbortSignal, newKey?: string): Promise<StoreResult<void>>;
}

/** The most keys in one page of `ObjectStore.list` and in one `ObjectStore.delete`, which is the limit of S3. */
export const OBJECT_KEYS_MAX = 1_000;

const OBJECT_KEY = /^[\w-][\w.-]{0,254}(?:\/[\w-][\w.-]{0,254})*$/;
const OBJECT_KEY_LENGTH_MAX = 512;

/**
 * Whether an `ObjectStore` accepts `key`: at most 512 letters, digits, `-`, `_`, `.` and `/`, in which no name between
 * slashes is empty or begins with a dot. A call with another key fails as `rejected`, and listings omit such objects.
 */
export function isObjectKey(key: string): boolean {
  return key.length <= OBJECT_KEY_LENGTH_MAX && OBJECT_KEY.test(key);
}
