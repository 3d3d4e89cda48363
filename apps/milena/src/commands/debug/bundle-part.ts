/** Maximum number of pages, of 1,000 items each, that a bundle has of one list. */
const PAGES_MAX = 200;
/** Maximum size of one list, in characters. */
const LIST_CHARACTERS_MAX = 64 * 1024 * 1024;

/** The result of collecting one part of a debug bundle. */
export interface Collected {
  /** File contents by path. */
  readonly files: Readonly<Record<string, string>>;
  /** What the files lack, if they are incomplete. */
  readonly omitted?: string | undefined;
}

/** A part of a debug bundle. If `collect` fails, the bundle lists the error and continues. */
export interface BundlePart {
  readonly name: string;
  collect(): Promise<Collected>;
}

/** Formats a value as an indented JSON file. */
export function jsonFile(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

/** A part that is one JSON file. */
export function jsonPart(name: string, read: () => Promise<unknown>): BundlePart {
  return { name, collect: async () => ({ files: { [name]: jsonFile(await read()) } }) };
}

/** A part that is a paginated list, as one line of JSON per item. */
export function listPart(
  name: string,
  list: (page: {
    pageSize: number;
    pageToken: string;
  }) => Promise<{ items: readonly unknown[]; nextPageToken: string }>,
): BundlePart {
  async function collect(): Promise<Collected> {
    let text = '';
    let pageToken = '';
    for (let pages = 0; pages < PAGES_MAX && text.length < LIST_CHARACTERS_MAX; pages++) {
      const { items, nextPageToken } = await list({ pageSize: 1_000, pageToken });
      text += items.map((item) => `${JSON.stringify(item)}\n`).join('');
      if (nextPageToken === '') return { files: { [name]: text } };
      pageToken = nextPageToken;
    }
    return { files: { [name]: text }, omitted: 'the list is too long, and its end is omitted' };
  }
  return { name, collect };
}
