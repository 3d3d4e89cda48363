import { NO_OFFSET, type Offset } from '@milena/model';
import { KeyHash } from './key-hash';

/** Size of one offset map entry: a 16-byte hash and an 8-byte offset, as in Kafka. */
export const OFFSET_MAP_ENTRY_BYTES = 24;

/** The size limits and hash seed of an offset map. */
export interface OffsetMapOptions {
  readonly bytesMax: number;
  /** Maximum fraction of the slots in use. Lookups in a fuller map are slow. */
  readonly loadFactor: number;
  /** Secret hash seed, so that a producer cannot choose keys that collide. */
  readonly seed: number;
}

/**
 * Maps each key to its latest offset in a fixed amount of memory. Only a 128-bit hash of the key is stored: a collision
 * is less likely than undetected disk corruption.
 */
export class OffsetMap {
  /**
   * The entries, viewed both as six int32 words and as three float64 numbers each. The first number is the offset plus
   * 1 (0 for an empty slot), and the four words after it are the hash. They are adjacent so that a lookup costs one CPU
   * cache miss.
   */
  readonly #words: Int32Array;
  readonly #numbers: Float64Array;
  readonly #slots: number;
  readonly #sizeMax: number;
  readonly #hash: KeyHash;
  #size = 0;

  constructor({ bytesMax, loadFactor, seed }: OffsetMapOptions) {
    this.#slots = Math.max(2, Math.floor(bytesMax / OFFSET_MAP_ENTRY_BYTES));
    this.#sizeMax = Math.min(this.#slots - 1, Math.max(1, Math.floor(this.#slots * loadFactor)));
    const entries = new ArrayBuffer(this.#slots * OFFSET_MAP_ENTRY_BYTES);
    this.#words = new Int32Array(entries);
    this.#numbers = new Float64Array(entries);
    this.#hash = new KeyHash(seed);
  }

  get size(): number {
    return this.#size;
  }

  /** Fraction of the slots in use. */
  get utilization(): number {
    return this.#size / this.#slots;
  }

  /**
   * Sets the offset of the key in `bytes` from `start` to `end` to `at`. Returns false, changing nothing, if the key is
   * new and the map is full.
   */
  put(bytes: Buffer, start: number, end: number, at: Offset): boolean {
    const slot = this.#find(bytes, start, end);
    if (this.#numbers[slot * 3] === 0) {
      if (this.#size >= this.#sizeMax) return false;
      this.#size += 1;
      const words = this.#words;
      const position = slot * 6 + 2;
      const { h1, h2, h3, h4 } = this.#hash;
      words[position] = h1;
      words[position + 1] = h2;
      words[position + 2] = h3;
      words[position + 3] = h4;
    }
    this.#numbers[slot * 3] = at + 1;
    return true;
  }

  /** Returns the latest offset of a key, or -1 if the key is not in the map. */
  latest(bytes: Buffer, start: number, end: number): Offset {
    const found = this.#numbers[this.#find(bytes, start, end) * 3] ?? 0;
    return found === 0 ? NO_OFFSET : ((found - 1) as Offset);
  }

  /** Returns the slot of a key, or the empty slot where it belongs. The map always has an empty slot. */
  #find(bytes: Buffer, start: number, end: number): number {
    const hash = this.#hash;
    hash.of(bytes, start, end);
    let slot = Math.floor(((hash.h1 >>> 0) / 2 ** 32) * this.#slots);
    while (this.#numbers[slot * 3] !== 0 && !this.#isAt(slot * 6 + 2)) slot = slot + 1 === this.#slots ? 0 : slot + 1;
    return slot;
  }

  #isAt(position: number): boolean {
    const words = this.#words;
    const { h1, h2, h3, h4 } = this.#hash;
    return (
      words[position] === h1 && words[position + 1] === h2 && words[position + 2] === h3 && words[position + 3] === h4
    );
  }
}
