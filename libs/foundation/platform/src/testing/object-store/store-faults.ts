import type { StoreErrorKind } from '../../object-store';

/** The kinds of request to an object store. `get` includes `getRange`. */
export type StoreOperation = 'put' | 'get' | 'list' | 'delete' | 'copy';

/** A request to the in-memory object service. */
export interface StoreRequest {
  readonly operation: StoreOperation;
  /** The URL of the store that sends the request. */
  readonly url: string;
  /** The key, all keys of a `delete`, or the prefix of a `list`. */
  readonly keys: readonly string[];
}

/**
 * How a request to the in-memory object service fails.
 * - An error kind: the request has no effect, and fails with that kind.
 * - `hang`: the request has no effect, and fails as `unavailable` after the store's timeout.
 * - `lost-response`: the request takes effect, and fails as `unavailable`.
 * - `partial`: a `delete` removes every second key, another request has no effect; both fail as `unavailable`.
 * - `{ landsAfterMs }`: the request fails as `unavailable`, and takes effect that long after the failure.
 */
export type StoreFault = StoreErrorKind | 'hang' | 'lost-response' | 'partial' | { readonly landsAfterMs: number };

/** What happens to one request to the in-memory object service. */
export interface StoreBehavior {
  /** The time until the response (default 1 ms). The request takes effect after half of it. */
  readonly latencyMs?: number;
  readonly fault?: StoreFault;
}

/** A behavior to inject into future requests to the in-memory object service. */
export interface StoreRule extends StoreBehavior {
  /** Only requests of this kind. */
  readonly operation?: StoreOperation;
  /** Only requests with a key whose URL contains this text. */
  readonly keyIncludes?: string;
  /** How many requests the rule applies to. If not set, it applies until the rules are cleared. */
  readonly times?: number;
}

/** The rules injected into an in-memory object service. */
export class StoreRules {
  #rules: { readonly rule: StoreRule; left: number }[] = [];

  add(rule: StoreRule): void {
    this.#rules.push({ rule, left: rule.times ?? Infinity });
  }

  clear(): void {
    this.#rules = [];
  }

  /** Returns the first rule that applies to the request, if any, and counts the request against the rule's `times`. */
  next({ operation, url, keys }: StoreRequest): StoreBehavior | undefined {
    const due = this.#rules.find(
      ({ rule, left }) =>
        left > 0 &&
        (rule.operation ?? operation) === operation &&
        keys.some((key) => `${url}/${key}`.includes(rule.keyIncludes ?? '')),
    );
    if (due !== undefined) due.left -= 1;
    return due?.rule;
  }
}
