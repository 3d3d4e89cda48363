import { Pages, type PageKind, type PagesEdit } from './pages';
import { PAGE_ROWS } from './int-table';

type TextPage = string[];

const TEXT_PAGES: PageKind<TextPage> = { empty: () => [], copy: (page) => [...page] };

/** An immutable column of strings. Versions share their unchanged pages. */
export class TextColumn {
  constructor(private readonly pages: Pages<TextPage> = new Pages(TEXT_PAGES)) {}

  /** The string in a row; empty if none was written. */
  get(row: number): string {
    return this.pages.at(Math.floor(row / PAGE_ROWS))?.[row % PAGE_ROWS] ?? '';
  }

  edit(): TextColumnEdit {
    return new TextColumnEdit(this.pages.edit());
  }
}

/** A mutable builder of the next version of a TextColumn. */
export class TextColumnEdit {
  readonly #pages: PagesEdit<TextPage>;

  constructor(pages: PagesEdit<TextPage>) {
    this.#pages = pages;
  }

  get(row: number): string {
    return this.#pages.at(Math.floor(row / PAGE_ROWS))?.[row % PAGE_ROWS] ?? '';
  }

  set(row: number, text: string): void {
    this.#pages.writable(Math.floor(row / PAGE_ROWS))[row % PAGE_ROWS] = text;
  }

  apply(): TextColumn {
    return new TextColumn(this.#pages.apply());
  }
}
