import { Pages, type PageKind, type PagesEdit } from './pages';

/** Rows per page. A page of seven columns is 1.75 KiB: cheap to copy for one change, yet ten times its own overhead. */
export const PAGE_ROWS = 64;

function pageKind(columns: number): PageKind<Int32Array> {
  return { empty: () => new Int32Array(columns * PAGE_ROWS), copy: (page) => page.slice() };
}

/** An immutable columnar table of 32-bit integers. Versions share their unchanged pages. */
export class IntTable {
  /** Pass only `columns` for an empty table; `IntTableEdit` supplies the other arguments. */
  constructor(
    readonly columns: number,
    readonly size: number = 0,
    private readonly pages: Pages<Int32Array> = new Pages(pageKind(columns)),
  ) {}

  /** The value of a cell; 0 in rows that were never written. */
  get(row: number, column: number): number {
    return this.pages.at(Math.floor(row / PAGE_ROWS))?.[column * PAGE_ROWS + (row % PAGE_ROWS)] ?? 0;
  }

  /** The page that holds a row, for scans. Column c of the row is at `c * PAGE_ROWS + row % PAGE_ROWS`. */
  pageOf(row: number): Int32Array | undefined {
    return this.pages.at(Math.floor(row / PAGE_ROWS));
  }

  edit(): IntTableEdit {
    return new IntTableEdit(this.columns, this.size, this.pages.edit());
  }
}

/** A mutable builder of the next version of an IntTable. */
export class IntTableEdit {
  readonly #pages: PagesEdit<Int32Array>;
  #size: number;

  constructor(
    readonly columns: number,
    size: number,
    pages: PagesEdit<Int32Array>,
  ) {
    this.#pages = pages;
    this.#size = size;
  }

  get size(): number {
    return this.#size;
  }

  get(row: number, column: number): number {
    return this.#pages.at(Math.floor(row / PAGE_ROWS))?.[column * PAGE_ROWS + (row % PAGE_ROWS)] ?? 0;
  }

  /** The page that holds a row, as in IntTable.pageOf. Valid only until the row is written. */
  pageOf(row: number): Int32Array | undefined {
    return this.#pages.at(Math.floor(row / PAGE_ROWS));
  }

  set(row: number, column: number, value: number): void {
    this.#pages.writable(Math.floor(row / PAGE_ROWS))[column * PAGE_ROWS + (row % PAGE_ROWS)] = value;
  }

  /** Adds a row and returns its number. */
  push(values: readonly number[]): number {
    const row = this.#size++;
    const page = this.#pages.writable(Math.floor(row / PAGE_ROWS));
    const at = row % PAGE_ROWS;
    for (let column = 0; column < values.length; column++) page[column * PAGE_ROWS + at] = values[column] ?? 0;
    return row;
  }

  apply(): IntTable {
    return new IntTable(this.columns, this.#size, this.#pages.apply());
  }
}
