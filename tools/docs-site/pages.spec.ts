import { readSite, sitePathOf } from './pages.ts';

const REPOSITORY = {
  'README.md': '# Milena\n',
  'tools/docs-site/home.md': '[Disks](../../docs/operate/disks.md)\n',
  'docs/README.md': [
    '# Manual',
    '## Operate',
    '- [`df` and disks](operate/disks.md): more text',
    '## Internals',
    '- [Decisions](decisions/README.md), [About](../README.md)',
  ].join('\n'),
  'docs/operate/disks.md': '# Disks\n## A `log.dirs` entry is full\n',
  'docs/decisions/README.md': '[1](0001-a.md) [full](../operate/disks.md#a-logdirs-entry-is-full)\n',
  'docs/decisions/0001-a.md': '# 1\n',
};

function read(changes: Record<string, string>) {
  const files: Record<string, string> = { ...REPOSITORY, ...changes };
  const manual = Object.keys(files).filter((path) => path.startsWith('docs/'));
  return readSite({ manual, exists: (path) => path in files, read: (path) => files[path]! });
}

it('derives the navigation from the index, and publishes the pages outside docs that it lists', () => {
  const { pages, sections, problems } = read({});
  expect(problems).toEqual([]);
  expect(sections.map(({ title, links }) => [title, ...links.map(({ text }) => text)])).toEqual([
    ['Operate', 'df and disks'],
    ['Internals', 'Decisions', 'About'],
  ]);
  expect(pages.map(sitePathOf).sort()).toEqual([
    'about.md',
    'contents.md',
    'decisions/0001-a.md',
    'decisions/index.md',
    'index.md',
    'operate/disks.md',
  ]);
});

it('rejects a page that only another page links to', () => {
  const { problems } = read({
    'docs/operate/new.md': '# New\n',
    'docs/decisions/README.md': '[1](0001-a.md) [new](../operate/new.md)',
  });
  expect(problems).toEqual(['docs/operate/new.md: not listed in docs/README.md']);
});

it.each(['gone.md', '../operate/disks.md#gone', '#gone', '../../libs/gone.ts'])('rejects a link to %s', (link) => {
  const { problems } = read({ 'docs/decisions/0001-a.md': `[text](${link})` });
  expect(problems).toEqual([`docs/decisions/0001-a.md: broken link ${link}`]);
});
