// Turns the tokens of marked's lexer into a tree of elements. marked's renderer is not used, because it returns HTML as
// a string, which the console never gives to the DOM.
import { Lexer, type MarkedToken, type Token, type Tokens } from 'marked';

/** Text, or an HTML element. The `href` and `src` of an element are as the page has them. */
export type MarkdownNode = string | MarkdownElement;

interface MarkdownElement {
  readonly tag: string;
  readonly children: readonly MarkdownNode[];
  readonly attributes: {
    readonly id?: string;
    readonly href?: string;
    readonly src?: string;
    readonly alt?: string;
    readonly start?: number;
  };
}

const element = (
  tag: string,
  children: readonly MarkdownNode[],
  attributes: MarkdownElement['attributes'] = {},
): MarkdownElement => ({ tag, children, attributes });

/**
 * Parses a page in GitHub's Markdown. HTML becomes text, and comments are dropped. Headings get GitHub's anchors, and a
 * code such as `DISK_FULL` in the first cell of a row is an anchor too.
 */
export function parseMarkdown(page: string): MarkdownNode[] {
  return nodesOf(Lexer.lex(page), new Set());
}

/** The text of nodes, without their markup. */
export function textOf(nodes: readonly MarkdownNode[]): string {
  return nodes.map((node) => (typeof node === 'string' ? node : textOf(node.children))).join('');
}

function nodesOf(tokens: readonly Token[], anchors: Set<string>): MarkdownNode[] {
  // Only extensions of marked create other tokens.
  return tokens.flatMap((token) => nodeOf(token as MarkedToken, anchors) ?? []);
}

function nodeOf(token: MarkedToken, anchors: Set<string>): MarkdownNode | undefined {
  const children = nodesOf(('tokens' in token && token.tokens) || [], anchors);
  switch (token.type) {
    case 'heading':
      return element(`h${token.depth}`, children, { id: addAnchor(textOf(children), anchors) });
    case 'paragraph':
      return element('p', children);
    case 'text':
      // The text of an item of a tight list has tokens of its own.
      return token.tokens === undefined ? token.text : element('p', children);
    case 'list':
      return element(
        token.ordered ? 'ol' : 'ul',
        nodesOf(token.items, anchors),
        token.start === '' ? {} : { start: token.start },
      );
    case 'list_item':
      return element('li', children);
    case 'table':
      return tableOf(token, anchors);
    case 'code':
      return element('pre', [token.text]);
    case 'codespan':
      return element('code', [token.text]);
    case 'link':
      // A bare URL stays text, because the manual has patterns such as HTTP://host:port.
      return /^[[<]/.test(token.raw) ? element('a', children, { href: token.href }) : token.raw;
    case 'image':
      return element('img', [], { src: token.href, alt: token.text });
    case 'blockquote':
    case 'br':
    case 'del':
    case 'em':
    case 'hr':
    case 'strong':
      return element(token.type, children);
    case 'escape':
      return token.text;
    case 'checkbox':
    case 'html':
      return token.raw.startsWith('<!--') ? undefined : token.raw;
    case 'def':
    case 'space':
      return undefined;
  }
}

/** Adds the anchor of a heading to those of its page, and returns it. */
function addAnchor(heading: string, anchors: Set<string>): string {
  const slug = heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');
  let id = slug;
  for (let repeats = 1; anchors.has(id); repeats++) id = `${slug}-${repeats}`;
  anchors.add(id);
  return id;
}

function tableOf({ header, rows }: Tokens.Table, anchors: Set<string>): MarkdownElement {
  const cellOf = (cell: Tokens.TableCell, column: number) => {
    const children = nodesOf(cell.tokens, anchors);
    return element(cell.header ? 'th' : 'td', column === 0 ? children.map(withAnchor) : children);
  };
  const rowOf = (cells: readonly Tokens.TableCell[]) => element('tr', cells.map(cellOf));
  return element('table', [element('thead', [rowOf(header)]), element('tbody', rows.map(rowOf))]);
}

function withAnchor(node: MarkdownNode): MarkdownNode {
  const id = textOf([node]);
  return typeof node !== 'string' && /^[A-Z]+_\w+$/.test(id)
    ? element(node.tag, node.children, { ...node.attributes, id })
    : node;
}
