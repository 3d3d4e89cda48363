/** The number of pages per directory chunk. */
const CHUNK_PAGES = 64;

/** Creates and copies the pages of one type. */
export interface PageKind<Page extends object> {
  empty(): Page;
  copy(page: Page): Page;
}

type Directory<Page> = readonly (readonly Page[])[];

/**
 * An immutable copy-on-write array of pages. The directory has two levels, so changing one page copies only that page,
 * one chunk of 64 references, and the list of chunks.
 */
export class Pages<Page extends object> {
  readonly #directory: Directory<Page>;

  constructor(
    readonly kind: PageKind<Page>,
    directory: Directory<Page> = [],
  ) {
    this.#directory = directory;
  }

  /** The page at an index; undefined if there is none yet. */
  at(index: number): Page | undefined {
    return this.#directory[Math.floor(index / CHUNK_PAGES)]?.[index % CHUNK_PAGES];
  }

  /** Starts building the next version. */
  edit(): PagesEdit<Page> {
    return new PagesEdit(this.kind, this.#directory);
  }
}

/** A mutable builder of the next version of Pages. A page is copied on its first write. */
export class PagesEdit<Page extends object> {
  readonly #kind: PageKind<Page>;
  readonly #base: Directory<Page>;
  /** The chunks that were written. All others are read from the base. */
  readonly #chunks: Page[][] = [];
  #owned: Set<Page> | undefined;

  constructor(kind: PageKind<Page>, base: Directory<Page>) {
    this.#kind = kind;
    this.#base = base;
  }

  at(index: number): Page | undefined {
    const chunk = Math.floor(index / CHUNK_PAGES);
    return (this.#chunks[chunk] ?? this.#base[chunk])?.[index % CHUNK_PAGES];
  }

  /** A writable copy of the page at an index; an empty page if there is none yet. */
  writable(index: number): Page {
    const number = Math.floor(index / CHUNK_PAGES);
    const chunk = (this.#chunks[number] ??= [...(this.#base[number] ?? [])]);
    const known = chunk[index % CHUNK_PAGES];
    if (known !== undefined && this.#owned?.has(known) === true) return known;
    const page = known === undefined ? this.#kind.empty() : this.#kind.copy(known);
    chunk[index % CHUNK_PAGES] = page;
    (this.#owned ??= new Set()).add(page);
    return page;
  }

  /** Returns the new version. The builder must not be written afterwards. */
  apply(): Pages<Page> {
    if (this.#chunks.length === 0) return new Pages(this.#kind, this.#base);
    const directory: (readonly Page[])[] = this.#base.slice();
    while (directory.length < this.#chunks.length) directory.push([]);
    this.#chunks.forEach((chunk, index) => (directory[index] = chunk));
    return new Pages(this.#kind, directory);
  }
}
