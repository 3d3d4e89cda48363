// The help links of the web console lead to pages and anchors that the site has.
import { readFileSync } from 'node:fs';
import { HELP_BY_SECTION, helpFor, helpForFinding } from '../../apps/console/src/help/manual-pages.ts';
import { anchorsOf } from '../tidy/links.ts';

const read = (path: string) => readFileSync(`${__dirname}/../../${path}`, 'utf8');

/** The anchors of a page's headings, and those that the site gives to the codes in the first column of a table. */
function anchorsOnSite(page: string) {
  const markdown = read(`docs/${page}`);
  const firstCells = [...markdown.matchAll(/^\| (`.*?) \|/gm)].map(([, cell]) => cell).join();
  return [...anchorsOf(markdown), ...(firstCells.match(/[A-Z]+_\w+/g) ?? [])];
}

function isMissing(link: string) {
  const [page = '', anchor = ''] = link.split('#');
  return !anchorsOnSite(page).includes(anchor);
}

it('has help for every page of the console', () => {
  expect([...Object.keys(HELP_BY_SECTION), '/no-such-page'].map(helpFor).filter(isMissing)).toEqual([]);
  expect(helpFor('/topics/orders/records')).toBe(HELP_BY_SECTION['/topics']);
});

it('has help for every health finding that the admin API lists', () => {
  const comment = /In order of severity:[^]*?string code/.exec(read('proto/milena/admin/v1/cluster.proto'))?.[0] ?? '';
  const codes = comment.match(/[A-Z]+_\w+/g) ?? [];
  expect(codes).toContain('DISK_FULL');
  expect([...codes].map(helpForFinding).filter(isMissing)).toEqual([]);
});
