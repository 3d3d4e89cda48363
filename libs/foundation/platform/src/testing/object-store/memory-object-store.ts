import {
  isObjectKey,
  OBJECT_KEYS_MAX,
  type ByteRange,
  type ObjectBody,
  type ObjectPage,
  type ObjectStore,
  type StoreErrorKind,
  type StoreResult,
} from '../../object-store';
import type { Timers } from '../../timers';
import type { StoreBehavior, StoreFault, StoreOperation, StoreRequest } from './store-faults';

interface MemoryObjectStoreOptions {
  readonly url: string;
  /** The objects of the whole service, by URL. */
  readonly objects: Map<string, Buffer>;
  readonly honorsIfAbsent: boolean;
  readonly serviceTimers: Timers;
  readonly clientTimers: Timers;
  readonly timeoutMs: number;
  behaviorOf(request: StoreRequest): StoreBehavior;
}

type Outcome<T> = { readonly value: T } | StoreErrorKind;

interface Call<T> {
  readonly operation: StoreOperation;
  readonly keys: readonly string[];
  readonly signal: AbortSignal;
  /** Executes the request in the service, for these of its keys. */
  apply(keys: readonly string[]): Outcome<T>;
}

const DONE = { value: undefined };
const DEFAULT_LATENCY_MS = 1;

/** Returns the content of a body, or undefined if the body fails or does not have its announced size. */
async function contentOf(body: ObjectBody, signal: AbortSignal): Promise<Buffer | undefined> {
  const pieces: Uint8Array[] = [];
  let leftBytes = body.sizeBytes;
  while (leftBytes > 0) {
    const piece = signal.aborted ? undefined : await body.next();
    if (piece === undefined) return undefined;
    pieces.push(piece);
    leftBytes -= piece.length;
  }
  return leftBytes === 0 ? Buffer.concat(pieces) : undefined;
}

/** One client of the in-memory object service. */
export class MemoryObjectStore implements ObjectStore {
  readonly url: string;
  readonly #options: MemoryObjectStoreOptions;
  readonly #objects: Map<string, Buffer>;

  constructor(options: MemoryObjectStoreOptions) {
    this.url = options.url;
    this.#options = options;
    this.#objects = options.objects;
  }

  async put(
    key: string,
    body: Uint8Array | ObjectBody,
    { signal, ifAbsent = false }: Parameters<ObjectStore['put']>[2],
  ): Promise<StoreResult<void>> {
    const content = 'sizeBytes' in body ? await contentOf(body, signal) : Buffer.from(body);
    if (content === undefined) return this.#resultOf({ operation: 'put', keys: [key] }, 'aborted');
    const name = `${this.url}/${key}`;
    const apply = () => {
      if (ifAbsent && this.#options.honorsIfAbsent && this.#objects.has(name)) return 'exists';
      this.#objects.set(name, content);
      return DONE;
    };
    return this.#send({ operation: 'put', keys: [key], signal, apply });
  }

  get(key: string, bytesMax: number, signal: AbortSignal): Promise<StoreResult<Buffer>> {
    return this.#read(key, signal, (bytes) => (bytes.length > bytesMax ? 'rejected' : { value: Buffer.from(bytes) }));
  }

  getRange(key: string, { position, length }: ByteRange, signal: AbortSignal): Promise<StoreResult<Buffer>> {
    return this.#read(key, signal, (bytes) => ({ value: Buffer.from(bytes.subarray(position, position + length)) }));
  }

  list(prefix: string, after: string | undefined, signal: AbortSignal): Promise<StoreResult<ObjectPage>> {
    const apply = () => {
      const start = `${this.url}/${prefix}`;
      const found = [];
      for (const [name, bytes] of this.#objects) {
        if (!name.startsWith(start)) continue;
        const key = name.slice(this.url.length + 1);
        if (key > (after ?? '') && isObjectKey(key)) found.push({ key, sizeBytes: bytes.length });
      }
      found.sort((a, b) => (a.key < b.key ? -1 : 1));
      return { value: { objects: found.slice(0, OBJECT_KEYS_MAX), hasMore: found.length > OBJECT_KEYS_MAX } };
    };
    return this.#send({ operation: 'list', keys: [prefix], signal, apply });
  }

  delete(keys: readonly string[], signal: AbortSignal): Promise<StoreResult<void>> {
    const apply = (applied: readonly string[]) => {
      for (const key of applied) this.#objects.delete(`${this.url}/${key}`);
      return DONE;
    };
    return this.#send({ operation: 'delete', keys: [...keys], signal, apply });
  }

  copyFrom(source: ObjectStore, key: string, signal: AbortSignal, newKey = key): Promise<StoreResult<void>> {
    const apply = () => {
      const bytes = this.#objects.get(`${source.url}/${key}`);
      if (bytes === undefined) return 'not-found';
      this.#objects.set(`${this.url}/${newKey}`, bytes);
      return DONE;
    };
    return this.#send({ operation: 'copy', keys: [newKey], signal, apply });
  }

  #read(key: string, signal: AbortSignal, part: (bytes: Buffer) => Outcome<Buffer>): Promise<StoreResult<Buffer>> {
    const apply = () => {
      const bytes = this.#objects.get(`${this.url}/${key}`);
      return bytes === undefined ? 'not-found' : part(bytes);
    };
    return this.#send({ operation: 'get', keys: [key], signal, apply });
  }

  async #send<T>(call: Call<T>): Promise<StoreResult<T>> {
    const { operation, keys, signal } = call;
    if (signal.aborted) return this.#resultOf(call, 'aborted');
    const isValid = operation === 'list' || (keys.length <= OBJECT_KEYS_MAX && keys.every(isObjectKey));
    return this.#resultOf(call, isValid ? await this.#exchange(call) : 'rejected');
  }

  /** Neither an abort nor a timeout takes back a request that was sent. */
  #exchange<T>(call: Call<T>): Promise<Outcome<T>> {
    const { serviceTimers, clientTimers, timeoutMs } = this.#options;
    const { operation, keys, signal } = call;
    const { latencyMs = DEFAULT_LATENCY_MS, fault } = this.#options.behaviorOf({ operation, url: this.url, keys });
    let outcome: Outcome<T> = 'unavailable';
    const responseMs = fault === 'hang' ? Infinity : latencyMs;
    if (responseMs < Infinity) serviceTimers.after(latencyMs / 2, () => void (outcome = this.#serve(call, fault)));
    if (typeof fault === 'object') serviceTimers.after(latencyMs + fault.landsAfterMs, () => void call.apply(keys));
    return new Promise((resolve) => {
      const end = (ending: Outcome<T>) => {
        timer.cancel();
        signal.removeEventListener('abort', onAbort);
        resolve(ending);
      };
      const onAbort = () => end('aborted');
      const timer = clientTimers.after(Math.min(responseMs, timeoutMs), () =>
        end(responseMs > timeoutMs ? 'unavailable' : outcome),
      );
      signal.addEventListener('abort', onAbort);
    });
  }

  #serve<T>(call: Call<T>, fault: StoreFault | undefined): Outcome<T> {
    if (fault === undefined) return call.apply(call.keys);
    if (fault === 'lost-response') call.apply(call.keys);
    else if (fault === 'partial' && call.operation === 'delete') call.apply(call.keys.filter((_, at) => at % 2 === 0));
    else if (typeof fault === 'string' && fault !== 'partial' && fault !== 'hang') return fault;
    return 'unavailable';
  }

  #resultOf<T>({ operation, keys }: Pick<StoreRequest, 'operation' | 'keys'>, outcome: Outcome<T>): StoreResult<T> {
    if (typeof outcome !== 'string') return { ok: true, value: outcome.value };
    const message = `failed to ${operation} ${this.url}/${keys[0] ?? ''}: ${outcome}`;
    return { ok: false, error: { kind: outcome, message } };
  }
}
