// Which files are the pages of the site, where each one is published, and the navigation that the index gives.
import { posix } from 'node:path';
import { brokenLinks } from '../tidy/links.ts';

const INDEX = 'docs/README.md';
const HOME = 'tools/docs-site/home.md';
const RENAMED = new Map([
  [HOME, 'index.md'],
  [INDEX, 'contents.md'],
  ['README.md', 'about.md'],
  ['apps/milena-kafka/published/README.md', 'reference/milena-kafka.md'],
  ['apps/milena-kafka/published/tests-worth-having.md', 'develop/tests-worth-having.md'],
]);

/** The repository. All paths are relative to its root. */
export interface Files {
  /** The Markdown files in `docs`. */
  manual: string[];
  exists: (path: string) => boolean;
  read: (path: string) => string;
}

/** The path of a page's Markdown file within the site. Pages in `docs` retain their path below it. */
export function sitePathOf(path: string) {
  return (
    RENAMED.get(path) ??
    path
      .replace(/^docs\//, '')
      .replace(/README\.md$/, 'index.md')
      .toLowerCase()
  );
}

/** The links to Markdown files in `markdown`, a part of the page at `path`. */
function linksIn(markdown: string, path: string) {
  return [...markdown.matchAll(/\[([^\]]+)\]\(([^):#]+\.md)[^)]*\)/g)].map(([, text = '', target = '']) => ({
    text: text.replaceAll('`', ''),
    path: posix.join(posix.dirname(path), target),
  }));
}

/**
 * Reads the index. Each of its `##` headings is a section of the navigation, with the pages that it links to.
 * `problems` has every broken link or anchor, and every page of the manual that the navigation does not lead to.
 */
export function readSite(files: Files) {
  const sections = files
    .read(INDEX)
    .split(/^## /m)
    .slice(1)
    .map((section) => ({ title: section.replace(/\n[^]*/, '').trim(), links: linksIn(section, INDEX) }));
  const listed = sections.flatMap(({ links }) => links.map(({ path }) => path)).filter(files.exists);
  // A directory with an index of its own, such as the decision records, has one entry in the navigation.
  const listedBelow = listed
    .filter((path) => /^docs\/.+\/README\.md$/.test(path))
    .flatMap((path) => linksIn(files.read(path), path).filter((link) => link.path.startsWith(posix.dirname(path))))
    .map(({ path }) => path);
  const reached = new Set([INDEX, ...listed, ...listedBelow]);
  const pages = [...new Set([HOME, ...files.manual, ...listed])];
  const problems = [
    ...files.manual.filter((path) => !reached.has(path)).map((path) => `${path}: not listed in ${INDEX}`),
    ...pages.flatMap((path) => brokenLinks(path, files).map((link) => `${path}: broken link ${link}`)),
  ];
  return { pages, sections, problems };
}
