import type { StoreErrorKind } from '@milena/platform';

/** A failed call to the object store, or an object that is `corrupt`: not what was written under its key. */
export interface RemoteError {
  readonly kind: StoreErrorKind | 'corrupt';
  readonly message: string;
  /** Set if the object's bytes need a newer version of Milena, or a key. A rejection by the store has the same kind. */
  readonly isUnsupported?: true;
}

/** The outcome of an operation on a remote log. Every `StoreResult` is one. */
export type RemoteResult<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: RemoteError };

/** Returns the failure for an object whose content is wrong. `problem` completes "The object KEY is corrupt: ". */
export function corruptObject(key: string, problem: string): { readonly ok: false; readonly error: RemoteError } {
  return { ok: false, error: { kind: 'corrupt', message: `The object ${key} is corrupt: ${problem}.` } };
}

/** Returns the failure for an intact object in an unknown format. It is not lost, so nothing replaces or deletes it. */
export function newerObject(key: string, reason: string): { readonly ok: false; readonly error: RemoteError } {
  const message = `The object ${key} was written by a newer version of Milena: ${reason}. Upgrade the brokers to read it.`;
  return { ok: false, error: { kind: 'rejected', message, isUnsupported: true } };
}

/** Whether an object is missing or corrupt, so that reading it again will not help. */
export function isObjectLost({ kind }: RemoteError): boolean {
  return kind === 'corrupt' || kind === 'not-found';
}
