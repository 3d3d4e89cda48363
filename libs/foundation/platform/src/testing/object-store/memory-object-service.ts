import { invariant } from '@milena/model';
import type { ObjectStore } from '../../object-store';
import type { Timers } from '../../timers';
import { MemoryObjectStore } from './memory-object-store';
import { StoreRules, type StoreBehavior, type StoreOperation, type StoreRequest, type StoreRule } from './store-faults';

interface MemoryStoreOptions {
  /** The timers of the calling process, which deliver its responses. Default: the timers of the service. */
  readonly timers?: Timers;
  /** A request that has no response after this time fails as `unavailable`. Default: 30 s. */
  readonly timeoutMs?: number;
  /** Decides the latency and the fault of each request of this store to which no injected rule applies. */
  readonly behavior?: (request: StoreRequest) => StoreBehavior;
}

/** An object storage service in memory, under virtual time. Any number of stores and processes can share it. */
export interface MemoryObjectService {
  /** Returns a client for the objects below `url`, for example `s3://bucket/prefix`. */
  open(url: string, options?: MemoryStoreOptions): ObjectStore;
  /** All objects by their URL (`s3://bucket/prefix/key`). A test may delete an entry to lose an object, or replace it. */
  readonly objects: Map<string, Buffer>;
  /** How many requests of each kind were sent, including those that failed. */
  readonly requests: Readonly<Record<StoreOperation, number>>;
  /** Returns the sorted keys of the objects below `url`, without a request. */
  keys(url: string): string[];
  /** Flips one bit of the object with this URL, in the byte at `position` (default: the middle). */
  corrupt(objectUrl: string, position?: number): void;
  /** Applies a latency or a fault to future requests of all stores. The first matching rule wins. */
  inject(rule: StoreRule): void;
  clearFaults(): void;
}

const DEFAULT_TIMEOUT_MS = 30_000;

/**
 * Creates an empty in-memory object service. Requests take effect on `timers`, so a request that a process sent before
 * it was killed still lands. With `honorsIfAbsent: false`, a `put` always overwrites, as in some S3-compatible stores.
 */
export function createMemoryObjectService(
  timers: Timers,
  { honorsIfAbsent = true }: { readonly honorsIfAbsent?: boolean } = {},
): MemoryObjectService {
  const objects = new Map<string, Buffer>();
  const requests = { put: 0, get: 0, list: 0, delete: 0, copy: 0 };
  const rules = new StoreRules();
  return {
    objects,
    requests,
    open: (url, options = {}) =>
      new MemoryObjectStore({
        url,
        objects,
        honorsIfAbsent,
        serviceTimers: timers,
        clientTimers: options.timers ?? timers,
        timeoutMs: options.timeoutMs ?? DEFAULT_TIMEOUT_MS,
        behaviorOf: (request) => {
          requests[request.operation] += 1;
          return rules.next(request) ?? options.behavior?.(request) ?? {};
        },
      }),
    keys: (url) =>
      [...objects.keys()]
        .filter((name) => name.startsWith(`${url}/`))
        .map((name) => name.slice(url.length + 1))
        .sort(),
    corrupt: (objectUrl, position) => {
      const intact = objects.get(objectUrl);
      invariant(intact !== undefined, 'the object to corrupt exists');
      // A copy of an object shares its bytes, and must stay intact.
      const bytes = Buffer.from(intact);
      const at = position ?? Math.floor(bytes.length / 2);
      bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
      objects.set(objectUrl, bytes);
    },
    inject: (rule) => rules.add(rule),
    clearFaults: () => rules.clear(),
  };
}
