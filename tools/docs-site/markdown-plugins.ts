// Plugins of markdown-it, which make VitePress show a page that was written for GitHub.
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import type MarkdownIt from 'markdown-it';
import type { Token } from 'markdown-it';
import { sitePathOf } from './pages.ts';

/** What VitePress passes to the rules with each page. */
interface Env {
  relativePath: string;
}

interface Cell {
  cell: Token;
  children: Token[];
  text: string;
}

/** The pages whose tables define names. Each such name gets an anchor, and its row is a search result of its own. */
const PAGES_OF_NAMES = ['reference/configuration.md', 'reference/metrics.md', 'operate/cluster-health.md'];

/** Makes Vue treat a page as text, including `{{ }}`, and drops the comments that have lines of their own. */
export function plainText(md: MarkdownIt) {
  md.block.ruler.before(
    'paragraph',
    'comment',
    (state, start, end) => {
      const lineAt = (line: number) => state.src.slice(state.bMarks[line], state.eMarks[line]).trim();
      if (!lineAt(start).startsWith('<!--')) return false;
      let last = start;
      while (last < end && !lineAt(last).endsWith('-->')) last++;
      if (last === end) return false;
      state.line = last + 1;
      return true;
    },
    { alt: ['paragraph', 'reference', 'blockquote'] },
  );
  const render = md.renderer.render.bind(md.renderer);
  md.renderer.render = (...args) => `<div v-pre class="page">${render(...args)}</div>`;
}

/**
 * Turns links between files of the repository into links between pages. A link to any other file leads to
 * `repositoryUrl`. If that is empty, the link becomes text, followed by the file's path in a clone.
 */
export function repositoryLinks(md: MarkdownIt, { pages, repositoryUrl }: { pages: string[]; repositoryUrl: string }) {
  md.core.ruler.push('repository-links', (state) => {
    const { relativePath: page }: Env = state.env;
    const source = pages.find((path) => sitePathOf(path) === page);
    if (source === undefined) return;
    const resolve = (link: string) => posix.join(posix.dirname(source), link);
    const linkTo = (path: string) => `./${posix.relative(posix.dirname(page), sitePathOf(path))}`;
    for (const { children } of state.tokens)
      children?.forEach((token, index) => {
        if (token.type === 'image') token.attrSet('src', linkTo(resolve(token.attrGet('src') ?? '')));
        const href = token.attrGet('href') ?? '';
        if (token.type !== 'link_open' || /^(#|[a-z]+:)/.test(href)) return;
        const [file = '', anchor = ''] = href.split(/(?=#)/);
        const path = resolve(file);
        if (pages.includes(path)) token.attrSet('href', linkTo(path) + anchor);
        else if (repositoryUrl !== '') token.attrSet('href', `${repositoryUrl}/${path}${anchor}`);
        else replaceByPath(children.slice(index), md.utils.escapeHtml(path));
      });
  });
}

/** Replaces the link with which `tokens` begin. */
function replaceByPath(tokens: Token[], path: string) {
  const end = tokens.findIndex(({ type }) => type === 'link_close');
  const isNamed = tokens.slice(1, end).some(({ content }) => content === path);
  Object.assign(tokens[0] ?? {}, { type: 'html_inline', content: '' });
  Object.assign(tokens[end] ?? {}, { type: 'html_inline', content: isNamed ? '' : ` (<code>${path}</code>)` });
}

/** Gives the styles what they need to show a wide table as cards, and gives the names in `PAGES_OF_NAMES` their anchors. */
export function tables(md: MarkdownIt) {
  md.core.ruler.push('tables', ({ tokens, env }: { tokens: Token[]; env: Env }) => {
    const taken = new Set<string>();
    for (const { table, rows } of tablesIn(tokens)) {
      const [head, ...body] = rows;
      table.attrSet('style', `--characters: ${Math.round(narrowestWidthOf(rows))}`);
      for (const row of body) {
        row.forEach(({ cell }, column) => cell.attrSet('data-label', head?.[column]?.text ?? ''));
        if (!PAGES_OF_NAMES.includes(env.relativePath)) continue;
        for (const name of (row[0]?.children ?? []).filter(
          ({ type, content }) => type === 'code_inline' && /^\w+[._][\w.]+$/.test(content),
        )) {
          // A key can be both a server config and a topic config.
          let anchor = name.content;
          for (let repeats = 1; taken.has(anchor); repeats++) anchor = `${name.content}-${repeats}`;
          taken.add(anchor);
          name.attrSet('id', anchor);
        }
      }
    }
  });
}

/** The width in characters at which a table is still readable: no word breaks, and a long cell has few lines. */
function narrowestWidthOf(rows: Cell[][]) {
  const padding = 3;
  const widthOf = (text = '') =>
    Math.max(Math.min(text.length / 3, 40), ...text.split(/[ -]/).map(({ length }) => length));
  const columns = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => widthOf(row[column]?.text))));
  return columns.reduce((sum, width) => sum + width + padding, 0);
}

function tablesIn(tokens: Token[]) {
  const found: { table: Token; rows: Cell[][] }[] = [];
  tokens.forEach((token, index) => {
    if (token.type === 'table_open') found.push({ table: token, rows: [] });
    const rows = found.at(-1)?.rows;
    if (token.type === 'tr_open') rows?.push([]);
    if (token.type !== 'th_open' && token.type !== 'td_open') return;
    const children = tokens[index + 1]?.children ?? [];
    rows?.at(-1)?.push({ cell: token, children, text: children.map(({ content }) => content).join('') });
  });
  return found;
}

interface Diagram {
  svg: string;
  width: number;
}

/**
 * Replaces each `mermaid` block by its SVG, so that a syntax error fails the build and browsers load no library.
 */
export function diagrams(
  md: MarkdownIt & { renderAsync(source: string, env: Env): Promise<string> },
  draw: (id: string, text: string) => Promise<Diagram>,
) {
  const isDiagram = ({ type, info }: Token) => type === 'fence' && info.trim() === 'mermaid';
  const drawn = new Map<string, Diagram>();
  const renderAsync = md.renderAsync.bind(md);
  md.renderAsync = async (source, env) => {
    const tokens = source.includes('mermaid') ? md.parse(source, { ...env }) : [];
    for (const { content } of tokens.filter(isDiagram))
      if (!drawn.has(content))
        drawn.set(content, await draw(`diagram-${hash('sha256', content).slice(0, 8)}`, content));
    return renderAsync(source, env);
  };
  const { fence } = md.renderer.rules;
  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const token = tokens[index];
    if (token === undefined || !isDiagram(token)) return fence?.(tokens, index, ...rest) ?? '';
    const diagram = drawn.get(token.content);
    if (diagram === undefined) throw new Error('a diagram must be rendered with renderAsync');
    const { svg, width } = diagram;
    return `<figure class="diagram" tabindex="0" style="--width: ${width}px">${svg}</figure>\n`;
  };
}
