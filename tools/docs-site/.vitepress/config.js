// The configuration of VitePress. Only the files in this directory import the site's own dependencies, so the checks of
// the repository do not need them.
import mermaid from 'mermaid';
import { slugOf } from '../../tidy/links.ts';
import { diagrams, plainText, repositoryLinks, tables } from '../markdown-plugins.ts';
import { sitePathOf } from '../pages.ts';
import { MINI_SEARCH } from '../search.ts';

// Every colour of this theme is a CSS variable. The default theme gives some boxes fixed, light colours.
mermaid.initialize({ theme: 'redux' });

// Set by run.ts.
const { pages, sections, base, outDir, repositoryUrl } = JSON.parse(process.env.MILENA_DOCS_SITE);

const sidebar = sections.map(({ title, links }) => ({
  text: title,
  collapsed: true,
  items: links.map(({ text, path }) => ({ text, link: `/${sitePathOf(path).replace(/(index)?\.md$/, '')}` })),
}));

export default {
  title: 'Milena',
  description: 'The manual of Milena, a Kafka-compatible event streaming platform',
  srcDir: '.pages',
  base,
  outDir,
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    // Pages are GitHub's Markdown without HTML. VitePress's extensions would give a meaning to text such as `{id}`.
    html: false,
    attrs: false,
    component: false,
    container: false,
    eagerFrontmatterInterpolation: false,
    emoji: false,
    include: false,
    snippet: false,
    toc: false,
    anchor: { slugify: slugOf },
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
    config: (md) =>
      md
        .use(plainText)
        .use(repositoryLinks, { pages, repositoryUrl })
        .use(tables)
        .use(diagrams, (id, text) => mermaid.render(id, text)),
  },
  themeConfig: {
    logo: { src: '/icon.svg', alt: '' },
    nav: [{ text: 'All pages', link: '/contents' }],
    sidebar,
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: false,
        miniSearch: MINI_SEARCH,
        // The home page and the index only repeat the titles of other pages.
        _render: (source, env, md) =>
          ['index.md', 'contents.md'].includes(env.relativePath) ? '' : md.renderAsync(source, env),
      },
    },
  },
  // The search index is one large chunk, which a browser loads when the search is opened.
  vite: { build: { chunkSizeWarningLimit: 4096 } },
};
