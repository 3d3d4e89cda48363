// Parses the Markdown in which the manual is written: GitHub's, without HTML. The console has no library for it, because
// it shows only these pages. tools/docs-site/console-manual.spec.ts compares each page with a complete parser.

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

const LIST_MARKER = /^(?:-|\d+\.) +/;
const BLOCK_START = /^(?:#{1,6} |```|\||>|<!--|- |1\. )/;
const INLINE = new RegExp(
  [
    /\\(?<escaped>[!-/:-@[-`{-~])/,
    /(?<ticks>`+)(?<code>.+?)(?<!`)\k<ticks>(?!`)/,
    /(?<image>!?)\[(?<label>(?:`[^`]*`|[^[\]`])+)\]\((?<target>[^)\s]+)\)/,
    /<(?<url>https?:[^>\s]+)>/,
    /\*\*(?<strong>(?:`[^`]*`|[^`])+?)\*\*/,
    /(?<!\w)_(?<emphasis>[^\s_`][^_`]*)_(?!\w)/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
);

/** Parses a page. Headings get GitHub's anchors, and a code such as `DISK_FULL` in the first cell of a row is an anchor too. */
export function parseMarkdown(page: string): MarkdownNode[] {
  return parseBlocks(page.split(/\r?\n/), new Set());
}

/** The text of nodes, without their markup. */
export function textOf(nodes: readonly MarkdownNode[]): string {
  return nodes.map((node) => (typeof node === 'string' ? node : textOf(node.children))).join('');
}

/** Parses and removes all of `lines`. */
function parseBlocks(lines: string[], anchors: Set<string>): MarkdownNode[] {
  const blocks: MarkdownNode[] = [];
  for (let line = lines[0]; line !== undefined; line = lines[0]) {
    if (line.trim() === '') lines.shift();
    else if (line.startsWith('<!--'))
      lines.splice(0, takeWhile([...lines], (each) => !each.endsWith('-->')).length + 1);
    else blocks.push(parseBlock(line, lines, anchors));
  }
  return blocks;
}

/** Parses and removes the block at the start of `lines`, whose first line is `first`. */
function parseBlock(first: string, lines: string[], anchors: Set<string>): MarkdownElement {
  if (LIST_MARKER.test(first)) return parseList(lines, anchors);
  if (first.startsWith('|')) return parseTable(takeWhile(lines, (line) => line.startsWith('|')));
  if (first.startsWith('>')) {
    const quoted = takeWhile(lines, (line) => line.startsWith('>')).map((line) => line.replace(/^> ?/, ''));
    return element('blockquote', parseBlocks(quoted, anchors));
  }
  lines.shift();
  const [fence] = /^```+/.exec(first) ?? [];
  if (fence !== undefined) {
    const code = takeWhile(lines, (line) => line !== fence);
    lines.shift();
    return element('pre', [code.join('\n')]);
  }
  const [, level, title] = /^(#{1,6}) +(.+)/.exec(first) ?? [];
  if (level !== undefined && title !== undefined) {
    const children = parseInline(title);
    const slug = textOf(children)
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-');
    let id = slug;
    for (let repeats = 1; anchors.has(id); repeats++) id = `${slug}-${repeats}`;
    anchors.add(id);
    return element(`h${level.length}`, children, { id });
  }
  const rest = takeWhile(lines, (line) => line.trim() !== '' && !BLOCK_START.test(line));
  return element('p', parseInline([first, ...rest].join(' ')));
}

function parseList(lines: string[], anchors: Set<string>): MarkdownElement {
  const start = Number.parseInt(lines[0] ?? '', 10);
  const isOrdered = !Number.isNaN(start);
  const nextMarker = () =>
    lines[0]?.startsWith('-') === isOrdered ? undefined : LIST_MARKER.exec(lines[0] ?? '')?.[0];
  const items: MarkdownElement[] = [];
  for (let marker = nextMarker(); marker !== undefined; marker = nextMarker()) {
    const { length } = marker;
    const item = [...lines.splice(0, 1), ...takeWhile(lines, (line) => line.slice(0, length).trim() === '')];
    items.push(
      element(
        'li',
        parseBlocks(
          item.map((line) => line.slice(length)),
          anchors,
        ),
      ),
    );
  }
  return isOrdered ? element('ol', items, { start }) : element('ul', items);
}

function parseTable([head = '', , ...body]: readonly string[]): MarkdownElement {
  const row = (line: string, tag: string) => {
    const cells = line
      .split(/(?<!\\)\|/)
      .slice(1, -1)
      .map((cell) => parseInline(cell.trim().replaceAll('\\|', '|')));
    return element(
      'tr',
      cells.map((cell, column) => element(tag, column === 0 ? cell.map(withAnchor) : cell)),
    );
  };
  return element('table', [
    element('thead', [row(head, 'th')]),
    element(
      'tbody',
      body.map((line) => row(line, 'td')),
    ),
  ]);
}

function withAnchor(node: MarkdownNode): MarkdownNode {
  const id = textOf([node]);
  return typeof node !== 'string' && /^[A-Z]+_\w+$/.test(id)
    ? element(node.tag, node.children, { ...node.attributes, id })
    : node;
}

function parseInline(text: string): MarkdownNode[] {
  const nodes: MarkdownNode[] = [];
  let end = 0;
  for (const { 0: matched, index, groups = {} } of text.matchAll(INLINE)) {
    nodes.push(text.slice(end, index), inlineNode(groups));
    end = index + matched.length;
  }
  return [...nodes, text.slice(end)];
}

function inlineNode(groups: Readonly<Record<string, string | undefined>>): MarkdownNode {
  const { escaped = '', code, image, label, target = '', url, strong, emphasis } = groups;
  if (code !== undefined) return element('code', [code.replace(/^ (.+) $/, '$1')]);
  if (label !== undefined)
    return image === '!'
      ? element('img', [], { src: target, alt: label })
      : element('a', parseInline(label), { href: target });
  if (url !== undefined) return element('a', [url], { href: url });
  if (strong !== undefined) return element('strong', parseInline(strong));
  return emphasis === undefined ? escaped : element('em', parseInline(emphasis));
}

/** Removes and returns the first lines that match. */
function takeWhile(lines: string[], matches: (line: string) => boolean): string[] {
  const end = lines.findIndex((line) => !matches(line));
  return lines.splice(0, end < 0 ? lines.length : end);
}
