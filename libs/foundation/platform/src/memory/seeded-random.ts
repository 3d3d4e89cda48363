import { invariant } from '@milena/model';
import type { Random } from '../random';

/** One step of splitmix32: spreads similar seeds over the whole state. */
function splitMix(state: number): number {
  let mixed = (state + 0x9e3779b9) | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return (mixed ^ (mixed >>> 15)) >>> 0;
}

/** FNV-1a over the label's UTF-16 code units, initialized with the seed. */
function hashLabel(seed: number, label: string): number {
  let hash = seed ^ 0x811c9dc5;
  for (let index = 0; index < label.length; index++) hash = Math.imul(hash ^ label.charCodeAt(index), 0x01000193);
  return hash >>> 0;
}

/**
 * A deterministic random number generator with a seed: xoshiro128** (Blackman and Vigna), with 128 bits of state. Do
 * not use it for secrets.
 */
export class SeededRandom implements Random {
  readonly #seed: readonly [number, number];
  #a: number;
  #b: number;
  #c: number;
  #d: number;

  constructor(low: number, high: number) {
    this.#seed = [low, high];
    this.#a = splitMix(low);
    this.#b = splitMix(this.#a ^ high);
    this.#c = splitMix(this.#b);
    this.#d = splitMix(this.#c) | 1;
  }

  uint32(): number {
    const scaled = Math.imul(this.#b, 5);
    const result = Math.imul((scaled << 7) | (scaled >>> 25), 9) >>> 0;
    const shifted = this.#b << 9;
    this.#c ^= this.#a;
    this.#d ^= this.#b;
    this.#b ^= this.#c;
    this.#a ^= this.#d;
    this.#c ^= shifted;
    this.#d = (this.#d << 11) | (this.#d >>> 21);
    return result;
  }

  /** Uniform in [0, 1). */
  fraction(): number {
    return this.uint32() / 2 ** 32;
  }

  below(bound: number): number {
    invariant(Number.isInteger(bound) && bound >= 1 && bound <= 2 ** 32, 'the bound must be an integer in [1, 2^32]', {
      bound,
    });
    return Math.floor(this.fraction() * bound);
  }

  /** True with the given probability, 0 to 1. */
  chance(probability: number): boolean {
    return this.fraction() < probability;
  }

  bytes(count: number): Uint8Array {
    const bytes = new Uint8Array(count);
    for (let index = 0; index < count; index += 4) {
      const word = this.uint32();
      for (let part = 0; part < 4 && index + part < count; part++) bytes[index + part] = (word >>> (part * 8)) & 0xff;
    }
    return bytes;
  }

  /**
   * Derives an independent generator from this generator's seed and `label` alone, regardless of the numbers drawn so
   * far. Drawing more in one part of a simulation therefore affects no other part. The same label always gives the same
   * sequence.
   */
  fork(label: string): SeededRandom {
    const [low, high] = this.#seed;
    return new SeededRandom(hashLabel(low, label), hashLabel(splitMix(high), label));
  }
}

/** Creates a generator that produces the same numbers for the same seed, which must be a non-negative safe integer. */
export function createSeededRandom(seed: number): SeededRandom {
  invariant(Number.isSafeInteger(seed) && seed >= 0, 'the seed must be a non-negative safe integer', { seed });
  return new SeededRandom(seed >>> 0, Math.floor(seed / 2 ** 32));
}
