import type { Result } from '@milena/model';
import type { FoundSchema } from '@milena/platform';

const ENTRIES_MAX = 5_000;
const CHARACTERS_MAX = 16 * 1024 * 1024;

/** The outcome of a lookup, and the monotonic time at which it expires. */
export interface CachedLookup {
  readonly found: Result<FoundSchema>;
  readonly expiresMs: number;
}

/** Bounded memory for the schema lookups of one or more decoders. Each has its own keys, and sees no other's schemas. */
export class CachedSchemas {
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, CachedLookup>();
  #characters = 0;
  #prefixes = 0;

  /** Returns a prefix for keys that no other user of this object has. */
  newPrefix(): string {
    return `${this.#prefixes++} `;
  }

  get(key: string): CachedLookup | undefined {
    return this.#entries.get(key);
  }

  /** Stores an entry as the most recently used one. It is retained even if it alone exceeds the limit. */
  set(key: string, entry: CachedLookup): void {
    this.#delete(key);
    this.#entries.set(key, entry);
    this.#characters += charactersOf(entry);
    for (const oldest of this.#entries.keys()) {
      if (oldest === key || (this.#entries.size <= ENTRIES_MAX && this.#characters <= CHARACTERS_MAX)) break;
      this.#delete(oldest);
    }
  }

  #delete(key: string): void {
    this.#characters -= charactersOf(this.#entries.get(key));
    this.#entries.delete(key);
  }
}

function charactersOf(entry: CachedLookup | undefined): number {
  if (entry?.found.ok !== true) return 0;
  const { text, imports } = entry.found.value;
  return imports.reduce((sum, each) => sum + each.text.length, text.length);
}
