import { IntTable, type IntTableEdit } from './int-table';

/** The column of strings that a TextIndex indexes. */
export interface Texts {
  get(row: number): string;
}

/** Minimum number of hash table slots. */
const SLOTS_MIN = 256;
/** Slot markers: a slot that was never used ends a probe; a tombstone does not. */
const FREE = 0;
const TOMBSTONE = -1;

/**
 * An immutable index from a string to its row: an open-addressing hash table whose slots hold row + 1. It is stored in
 * an IntTable, so versions share unchanged pages and an entry costs 8 to 16 bytes.
 */
export class TextIndex {
  constructor(
    private readonly places: IntTable = new IntTable(1),
    private readonly capacity: number = SLOTS_MIN,
    /** The number of slots in use, including tombstones. */
    private readonly taken: number = 0,
  ) {}

  /** The row in which `texts` has the string `text`. */
  find(text: string, texts: Texts): number | undefined {
    return search(this.places, this.capacity, text, texts)?.row;
  }

  edit(): TextIndexEdit {
    return new TextIndexEdit(this.places.edit(), this.capacity, this.taken);
  }
}

/** A mutable builder of the next version of a TextIndex. */
export class TextIndexEdit {
  #places: IntTableEdit;
  #capacity: number;
  #taken: number;

  constructor(places: IntTableEdit, capacity: number, taken: number) {
    this.#places = places;
    this.#capacity = capacity;
    this.#taken = taken;
  }

  find(text: string, texts: Texts): number | undefined {
    return search(this.#places, this.#capacity, text, texts)?.row;
  }

  /** Adds a string that is not in the index yet. */
  add(text: string, row: number, texts: Texts): void {
    if (this.#taken * 2 >= this.#capacity) this.#grow(texts);
    this.#put(text, row);
  }

  /** Removes a string, leaving a tombstone. */
  remove(text: string, texts: Texts): void {
    const found = search(this.#places, this.#capacity, text, texts);
    if (found !== undefined) this.#places.set(found.place, 0, TOMBSTONE);
  }

  apply(): TextIndex {
    return new TextIndex(this.#places.apply(), this.#capacity, this.#taken);
  }

  #put(text: string, row: number): void {
    let place = hashOf(text) & (this.#capacity - 1);
    while (this.#places.get(place, 0) !== FREE) place = (place + 1) & (this.#capacity - 1);
    this.#places.set(place, 0, row + 1);
    this.#taken += 1;
  }

  /** Rehashes without tombstones, into a table in which the entries can double before the next rehash. */
  #grow(texts: Texts): void {
    const rows: number[] = [];
    for (let place = 0; place < this.#capacity; place++) {
      const value = this.#places.get(place, 0);
      if (value > 0) rows.push(value - 1);
    }
    while (this.#capacity < rows.length * 4) this.#capacity *= 2;
    this.#places = new IntTable(1).edit();
    this.#taken = 0;
    for (const row of rows) this.#put(texts.get(row), row);
  }
}

function search(
  places: IntTable | IntTableEdit,
  capacity: number,
  text: string,
  texts: Texts,
): { readonly row: number; readonly place: number } | undefined {
  let place = hashOf(text) & (capacity - 1);
  for (;;) {
    const value = places.get(place, 0);
    if (value === FREE) return undefined;
    if (value !== TOMBSTONE && texts.get(value - 1) === text) return { row: value - 1, place };
    place = (place + 1) & (capacity - 1);
  }
}

/** FNV-1a over the UTF-16 code units, with a final mix so that the low bits depend on all of them. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
  return (hash ^ (hash >>> 15)) >>> 0;
}
