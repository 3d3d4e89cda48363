/** A second bound of an `LruCache`, such as the bytes of its values. */
interface WeightLimit<Value> {
  /** Returns the weight of a value, which must not change while the value is cached. */
  readonly of: (value: Value) => number;
  /** Returns the maximum total weight. Each `set` calls it. */
  readonly max: () => number;
}

const NO_WEIGHT_LIMIT: WeightLimit<unknown> = { of: () => 0, max: () => Infinity };

/**
 * A map of at most `entriesMax` entries, and optionally of a maximum total weight, that evicts the least recently used
 * entries. `get` and `set` count as a use; `peek` does not. A value must not be `undefined`.
 */
export class LruCache<Key, Value> {
  /** The least recently used first. */
  readonly #entries = new Map<Key, Value>();
  #weight = 0;

  constructor(
    private readonly entriesMax: number,
    private readonly weightLimit: WeightLimit<Value> = NO_WEIGHT_LIMIT,
  ) {}

  get size(): number {
    return this.#entries.size;
  }

  /** The total weight of the values. */
  get weight(): number {
    return this.#weight;
  }

  /** Returns the value of `key`, and makes it the most recently used. */
  get(key: Key): Value | undefined {
    const value = this.#entries.get(key);
    if (value === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, value);
    return value;
  }

  /** Returns the value of `key` without changing the order of eviction. */
  peek(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  /** Stores the most recently used value, which stays even if it alone exceeds a limit. Returns the evicted values. */
  set(key: Key, value: Value): readonly Value[] {
    this.delete(key);
    this.#entries.set(key, value);
    this.#weight += this.weightLimit.of(value);
    const weightMax = this.weightLimit.max();
    const isOverLimit = (): boolean => this.size > 1 && (this.size > this.entriesMax || this.#weight > weightMax);
    return isOverLimit() ? this.evictWhile(isOverLimit) : [];
  }

  delete(key: Key): void {
    const value = this.#entries.get(key);
    if (value === undefined) return;
    this.#entries.delete(key);
    this.#weight -= this.weightLimit.of(value);
  }

  /** Evicts the least recently used value for as long as `isDue` accepts it. Returns the evicted values. */
  evictWhile(isDue: (oldest: Value) => boolean): readonly Value[] {
    const evicted: Value[] = [];
    for (const [key, value] of this.#entries) {
      if (!isDue(value)) break;
      this.delete(key);
      evicted.push(value);
    }
    return evicted;
  }

  /** Returns the values, the least recently used first. */
  values(): Iterable<Value> {
    return this.#entries.values();
  }
}
