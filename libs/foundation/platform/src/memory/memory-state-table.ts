import { invariant } from '@milena/model';
import type { StateChange, StateEntry } from '../state-store';
import type { CrashMode } from './memory-directory';
import type { SeededRandom } from './seeded-random';

/** Keys are stored as latin1 strings, which sort like unsigned bytes. */
type Values = Map<string, Buffer>;
type Batch = readonly { readonly key: string; readonly value: Buffer | undefined }[];

function apply(batch: Batch, values: Values): void {
  for (const { key, value } of batch) {
    if (value === undefined) values.delete(key);
    else values.set(key, value);
  }
}

/**
 * The content of an in-memory state store, in two versions: the current one, and the one that survives a power failure.
 */
export class MemoryStateTable {
  #values: Values = new Map();
  readonly #durable: Values = new Map();
  #unflushed: Batch[] = [];
  /** Cache of the sorted keys; undefined after a key was added or removed. */
  #keys: readonly string[] | undefined;

  get(key: Buffer): Buffer | undefined {
    const value = this.#values.get(key.toString('latin1'));
    return value === undefined ? undefined : Buffer.from(value);
  }

  range(gte: Buffer, lt: Buffer, limit: number): readonly StateEntry[] {
    this.#keys ??= [...this.#values.keys()].sort((left, right) => (left < right ? -1 : 1));
    const from = gte.toString('latin1');
    const to = lt.toString('latin1');
    const found = this.#keys.filter((key) => key >= from && key < to).slice(0, limit);
    return found.map((key) => {
      const value = this.#values.get(key);
      invariant(value !== undefined, 'every cached key must have a value');
      return { key: Buffer.from(key, 'latin1'), value: Buffer.from(value) };
    });
  }

  write(changes: readonly StateChange[]): void {
    const batch = changes.map(({ key, value }) => ({
      key: key.toString('latin1'),
      value: value === undefined ? undefined : Buffer.from(value),
    }));
    if (batch.some(({ key, value }) => (value === undefined) === this.#values.has(key))) this.#keys = undefined;
    apply(batch, this.#values);
    this.#unflushed.push(batch);
  }

  flush(): void {
    for (const batch of this.#unflushed) apply(batch, this.#durable);
    this.#unflushed = [];
  }

  /** Discards the unflushed batches that do not survive this kind of crash. */
  crash(mode: CrashMode, random: SeededRandom): void {
    if (mode === 'keep') return;
    const retainedLength = mode === 'tear' ? random.below(this.#unflushed.length + 1) : 0;
    for (const batch of this.#unflushed.slice(0, retainedLength)) apply(batch, this.#durable);
    this.#unflushed = [];
    this.#values = new Map(this.#durable);
    this.#keys = undefined;
  }
}
