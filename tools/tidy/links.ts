// Checks the relative links of a Markdown page, including their #anchors.
import { dirname, join } from 'node:path';

const withoutCodeBlocks = (markdown: string) => markdown.replace(/^ *```[^]*?^ *```/gm, '');

/** The anchor that GitHub generates for the text of a heading. */
export const slugOf = (heading: string) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');

/** The anchors that GitHub generates for the headings of a page. A repeated heading gets the suffix -1, -2 and so on. */
export function anchorsOf(markdown: string) {
  const anchors = new Set<string>();
  for (const [, heading = ''] of withoutCodeBlocks(markdown).matchAll(/^#{1,6} +(.+)$/gm)) {
    const slug = slugOf(heading.replace(/\]\([^)]*\)/g, ''));
    let anchor = slug;
    for (let repeats = 1; anchors.has(anchor); repeats++) anchor = `${slug}-${repeats}`;
    anchors.add(anchor);
  }
  return anchors;
}

/** The links of the page at `path` that lead to a missing file, or to a missing heading of a Markdown file. */
export function brokenLinks(
  path: string,
  { exists, read }: { exists: (path: string) => boolean; read: (path: string) => string },
) {
  const links = [...withoutCodeBlocks(read(path)).matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = '']) => link);
  return links.filter((link) => {
    if (/^[a-z]+:/.test(link)) return false;
    const [file = '', anchor] = link.split('#');
    const target = file === '' ? path : join(dirname(path), file);
    if (!exists(target)) return true;
    return anchor !== undefined && target.endsWith('.md') && !anchorsOf(read(target)).has(decodeURIComponent(anchor));
  });
}
