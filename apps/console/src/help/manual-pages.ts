// The pages of the manual to which the console links, as paths below `docs`. tools/docs-site/console-links.spec.ts
// checks that each page and anchor exists.

/** Where the gateway serves its copy of the manual, relative to the console. */
export const BUNDLED_DOCS_URL = 'manual/';

/** The help for each entry of the navigation, by its path. */
export const HELP_BY_SECTION = {
  '/': 'operate/web-console.md#overview',
  '/quorum': 'operate/web-console.md#quorum',
  '/brokers': 'operate/web-console.md#brokers',
  '/topics': 'operate/web-console.md#topics-and-records',
  '/schemas': 'operate/web-console.md#schemas',
  '/groups': 'operate/web-console.md#groups-and-transactions',
  '/transactions': 'operate/web-console.md#groups-and-transactions',
  '/mirrors': 'operate/web-console.md#mirrors',
  '/metadata': 'operate/web-console.md#metadata-log',
  '/zookeeper': 'operate/web-console.md#zookeeper',
  '/security': 'operate/web-console.md#security',
} as const;

/** The findings whose text names a page of the manual. */
const PAGES_NAMED_BY_FINDINGS = new Map([
  ['CA_EXPIRING', 'security/certificate-rotation.md#replace-the-certificate-authority'],
  ['METADATA_AHEAD_OF_QUORUM', 'operate/disaster-recovery.md#a-node-has-newer-metadata-than-the-recovered-quorum'],
]);

/** The help for the view at `location`, a path of the console. */
export function helpFor(location: string): string {
  const section = Object.entries(HELP_BY_SECTION).find(([path]) => path === `/${location.split('/')[1]}`);
  return section?.[1] ?? 'operate/web-console.md#pages';
}

/** The page that a health finding names, or else its row in the table of findings, which links to the procedure. */
export function helpForFinding(code: string): string {
  return PAGES_NAMED_BY_FINDINGS.get(code) ?? `operate/cluster-health.md#${code}`;
}

/** The URL of a page on the documentation site at `docsUrl`. */
export function urlOfPage(docsUrl: string, page: string): string {
  return `${docsUrl.replace(/\/$/, '')}/${page.replace('.md', '.html')}`;
}
