// The web console builds the manual's elements from marked's tokens. Prettier's parser shows that none of them is lost.
import { join } from 'node:path';
import type { ParserOptions } from 'prettier';
import { parsers } from 'prettier/plugins/markdown';
import { helpForFinding } from '../../apps/console/src/help/manual-pages.ts';
import { parseMarkdown, textOf, type MarkdownNode } from '../../apps/console/src/help/parse-markdown.ts';
import { anchorsOf } from '../tidy/links.ts';
import { repositoryFiles } from './repository-files.ts';

interface ReferenceNode {
  type: string;
  value?: string;
  children?: ReferenceNode[];
}

const { manual, read } = repositoryFiles(join(__dirname, '../..'));
const wordsOf = (text: string) => text.split(/\s+/).filter(Boolean);

function referenceText({ type, value = '', children }: ReferenceNode): string {
  if (type === 'html' && value.startsWith('<!--')) return '';
  const text = children?.map(referenceText).join('') ?? value;
  return /^(paragraph|heading|code|tableCell)$/.test(type) ? `${text} ` : text;
}

function shownText(node: MarkdownNode): string {
  if (typeof node === 'string') return node;
  return /^(p|h\d|pre|t[hd])$/.test(node.tag) ? `${textOf([node])} ` : node.children.map(shownText).join('');
}

const idsOf = (node: MarkdownNode): string[] =>
  typeof node === 'string' ? [] : [node.attributes.id ?? [], ...node.children.map(idsOf)].flat();

it('shows the text and the anchors of every page', async () => {
  for (const path of manual) {
    const nodes = parseMarkdown(read(path));
    const reference: ReferenceNode = await parsers.markdown.parse(read(path), {} as ParserOptions);
    expect([path, ...wordsOf(nodes.map(shownText).join(''))]).toEqual([path, ...wordsOf(referenceText(reference))]);
    expect(nodes.flatMap(idsOf)).toEqual(expect.arrayContaining([...anchorsOf(read(path))]));
  }
}, 120_000);

it('has an anchor for the row of a health finding', () => {
  const [page, anchor] = helpForFinding('DISK_FULL').split('#');
  expect(parseMarkdown(read(`docs/${page}`)).flatMap(idsOf)).toContain(anchor);
});

it('shows HTML as text, and drops comments', () => {
  const nodes = parseMarkdown('<!-- a -->\n\n<script>b()</script>\n\nc <img src=d onerror=e()> & f');
  expect(nodes).toMatchObject([expect.stringContaining('<script>b()</script>'), { tag: 'p' }]);
  expect(textOf(nodes.slice(1))).toBe('c <img src=d onerror=e()> & f');
});

it('links no bare URL, which may be a pattern that is not a valid URL', () => {
  const link = { tag: 'a', attributes: { href: 'https://example.com' } };
  expect(parseMarkdown('HTTP://host:port <https://example.com>')).toMatchObject([
    { children: ['HTTP://host:port', ' ', link] },
  ]);
});
