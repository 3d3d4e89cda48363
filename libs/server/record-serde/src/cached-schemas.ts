import { LruCache, type Result } from '@milena/model';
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
  readonly #entries = new LruCache<string, CachedLookup>(ENTRIES_MAX, { of: charactersOf, max: () => CHARACTERS_MAX });
  #prefixes = 0;

  /** Returns a prefix for keys that no other user of this object has. */
  newPrefix(): string {
    return `${this.#prefixes++} `;
  }

  get(key: string): CachedLookup | undefined {
    return this.#entries.peek(key);
  }

  /** Stores an entry as the most recently used one. It is retained even if it alone exceeds the limit. */
  set(key: string, entry: CachedLookup): void {
    this.#entries.set(key, entry);
  }
}

function charactersOf({ found }: CachedLookup): number {
  if (!found.ok) return 0;
  const { text, imports } = found.value;
  return imports.reduce((sum, each) => sum + each.text.length, text.length);
}
