import { createElement, use, useEffect, type ReactNode } from 'react';
import { BUNDLED_DOCS_URL, urlOfPage } from './manual-pages';
import { parseMarkdown, textOf, type MarkdownNode } from './parse-markdown';
import './manual.css';

/** As JSON, the URLs of the manual's pages and images, by their paths below `docs`. tools/build/console.ts defines it. */
declare const MANUAL_ASSETS: string;

const ASSETS = new Map(Object.entries(JSON.parse(MANUAL_ASSETS) as Record<string, string>));
const CONTENTS = 'README.md';
/** A link to another page loads the document again, so the page is the same for the lifetime of this module. */
const PAGE =
  location.href
    .slice(`${document.baseURI}${BUNDLED_DOCS_URL}`.length)
    .replace(/[?#].*/, '')
    .replace(/\.html$/, '.md') || CONTENTS;
const loading = load();

async function load(): Promise<MarkdownNode[]> {
  const url = ASSETS.get(PAGE);
  if (url === undefined || !PAGE.endsWith('.md')) return parseMarkdown('# The manual has no such page');
  const response = await fetch(url).catch(() => undefined);
  return parseMarkdown(response?.ok === true ? await response.text() : '# The page failed to load');
}

/** A page of the manual that the gateway contains. It needs neither a session nor a cluster. */
export function ManualPage(): ReactNode {
  const blocks = use(loading);
  useEffect(() => {
    document.title = `${textOf(blocks.slice(0, 1))} · Milena`;
    // The anchor did not exist yet when the browser looked for it.
    if (location.hash !== '') location.replace(location.href);
  }, [blocks]);
  return (
    <div className="manual">
      <nav className="row">
        <a href={urlOfPage(BUNDLED_DOCS_URL, CONTENTS)}>Contents of the manual</a> · <a href="./">Console</a>
      </nav>
      <main>{blocks.map(render)}</main>
    </div>
  );
}

function render(node: MarkdownNode, key: number): ReactNode {
  if (typeof node === 'string') return node;
  const { tag, attributes } = node;
  const { href, src, alt } = attributes;
  if (src !== undefined) return <img key={key} src={ASSETS.get(resolve(src).path)} alt={alt} />;
  const children = node.children.map(render);
  if (href === undefined || /^https?:/.test(href))
    // A wide table scrolls, also with the keyboard.
    return createElement(tag, { key, ...attributes, ...(tag === 'table' && { tabIndex: 0 }) }, ...children);
  const { path, hash } = resolve(href);
  if (!ASSETS.has(path))
    return (
      <span key={key} title={`${path.startsWith('/') ? path.slice(1) : `docs/${path}`} in Milena’s repository`}>
        {children}
      </span>
    );
  return (
    <a key={key} href={path.endsWith('.md') ? urlOfPage(BUNDLED_DOCS_URL, path + hash) : ASSETS.get(path)}>
      {children}
    </a>
  );
}

/** Resolves a relative link. `path` is below `docs`, or begins with a slash for another file of the repository. */
function resolve(link: string): { readonly path: string; readonly hash: string } {
  const { pathname, hash } = new URL(link, `file:///docs/${PAGE}`);
  return { path: pathname.replace(/^\/docs\//, ''), hash };
}
