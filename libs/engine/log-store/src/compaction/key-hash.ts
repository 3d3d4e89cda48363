const C1 = 0x239b961b;
const C2 = 0xab0e9789;
const C3 = 0x38b34ae5;
const C4 = 0xa1e38b93;

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

/** MurmurHash3's mixing step for one word of the key: multiply, rotate, multiply. */
function mixed(word: number, first: number, bits: number, second: number): number {
  return Math.imul(rotate(Math.imul(word, first), bits), second);
}

function finished(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** Reads up to four bytes as a little-endian word. Bytes from `end` on count as 0. */
function wordAt(bytes: Buffer, at: number, end: number): number {
  if (at + 4 <= end) {
    return (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24);
  }
  let word = 0;
  for (let index = at; index < end; index += 1) word |= (bytes[index] ?? 0) << ((index - at) * 8);
  return word;
}

/**
 * 128-bit MurmurHash3 (x86 variant) in four words. One instance is reused for all keys, to avoid an allocation per
 * record.
 */
export class KeyHash {
  h1 = 0;
  h2 = 0;
  h3 = 0;
  h4 = 0;

  constructor(private readonly seed: number) {}

  /** Hashes the bytes from `start` to `end` into `h1` to `h4`, which are valid until the next call. */
  of(bytes: Buffer, start: number, end: number): void {
    let h1 = this.seed | 0;
    let h2 = h1;
    let h3 = h1;
    let h4 = h1;
    let at = start;
    for (; at + 16 <= end; at += 16) {
      h1 ^= mixed(wordAt(bytes, at, end), C1, 15, C2);
      h1 = (Math.imul(rotate(h1, 19) + h2, 5) + 0x561ccd1b) | 0;
      h2 ^= mixed(wordAt(bytes, at + 4, end), C2, 16, C3);
      h2 = (Math.imul(rotate(h2, 17) + h3, 5) + 0x0bcaa747) | 0;
      h3 ^= mixed(wordAt(bytes, at + 8, end), C3, 17, C4);
      h3 = (Math.imul(rotate(h3, 15) + h4, 5) + 0x96cd1c35) | 0;
      h4 ^= mixed(wordAt(bytes, at + 12, end), C4, 18, C1);
      h4 = (Math.imul(rotate(h4, 13) + h1, 5) + 0x32ac3b17) | 0;
    }
    const length = end - start;
    h1 ^= mixed(wordAt(bytes, at, end), C1, 15, C2) ^ length;
    h2 ^= mixed(wordAt(bytes, at + 4, end), C2, 16, C3) ^ length;
    h3 ^= mixed(wordAt(bytes, at + 8, end), C3, 17, C4) ^ length;
    h4 ^= mixed(wordAt(bytes, at + 12, end), C4, 18, C1) ^ length;
    h1 = (h1 + h2 + h3 + h4) | 0;
    this.#finish(finished(h1), finished((h2 + h1) | 0), finished((h3 + h1) | 0), finished((h4 + h1) | 0));
  }

  #finish(h1: number, h2: number, h3: number, h4: number): void {
    this.h1 = (h1 + h2 + h3 + h4) | 0;
    this.h2 = (h2 + this.h1) | 0;
    this.h3 = (h3 + this.h1) | 0;
    this.h4 = (h4 + this.h1) | 0;
  }
}
