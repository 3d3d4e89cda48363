// Generates the API table in docs/reference/protocol-coverage.md from the broker's handlers, Apache Kafka's versions and
// api-notes.yaml, and the list of incomplete APIs in the README of milena-kafka. The rest of both pages is written by hand.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { parse } from 'yaml';
import type { KAFKA_APIS } from '../../libs/format/kafka-protocol/src/kafka-apis.ts';
import { loadSource, root } from './load-source.ts';

type Api = (typeof KAFKA_APIS)[number];
type Row = [key: string, name: string, inKafka: string, inMilena: string, status: string, notes: string];

/** The content of api-notes.yaml. A key of `missing` lists the APIs that are missing for one reason. */
interface ApiNotes {
  served: Record<string, { partial?: boolean; notes?: string }>;
  missing?: Record<string, string>;
}

const coveragePage = join(root, 'docs', 'reference', 'protocol-coverage.md');
const packagePage = join(root, 'apps', 'milena-kafka', 'published', 'README.md');

const apis = 'libs/server/kafka-apis/src';
const reference = 'libs/format/kafka-protocol/testdata/apache-kafka-4.4-apis.txt';
const begin = '<!-- APIs:';
const end = '<!-- end of APIs -->';

/** Returns the path and the up-to-date text of both pages. */
export async function renderCoveragePages(): Promise<[path: string, text: string][]> {
  const { API_HANDLERS } = await loadSource<{ API_HANDLERS: { api: Api }[] }>(`${apis}/api-handlers.ts`);
  const notes: ApiNotes = parse(readFileSync(join(root, apis, 'api-notes.yaml'), 'utf8'));
  const rows = rowsOf(
    API_HANDLERS.map(({ api }) => api),
    notes,
  );
  const head = ['key', 'API', 'Apache Kafka 4.4', 'Milena', 'status', 'notes'];
  const table = [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  const gaps = rows
    .filter((row) => row[4] !== 'supported')
    .map(([, name, , here, state, text]) => `- ${name} ${here}, ${state}: ${text.replace(/ \[.*\)$/, '')}`);
  const summary = `Milena fully supports the ${rows.length} APIs of Apache Kafka 4.4, with these exceptions:\n\n${gaps.join('\n')}`;
  return [
    [coveragePage, await withApis(coveragePage, table)],
    [packagePage, await withApis(packagePage, summary)],
  ];
}

async function withApis(path: string, table: string) {
  const page = readFileSync(path, 'utf8');
  const from = page.indexOf('\n', page.indexOf(begin));
  const text = `${page.slice(0, from)}\n\n${table}\n\n${page.slice(page.indexOf(end))}`;
  return format(text, { ...(await resolveConfig(path)), parser: 'markdown' });
}

function rowsOf(served: Api[], notes: ApiNotes): Row[] {
  const versions = new Map<string, string>(served.map((api) => [api.name, versionsOf(api)]));
  const unserved = new Map(
    Object.entries(notes.missing ?? {}).flatMap(([names, why]) => names.split(', ').map((name) => [name, why])),
  );
  const kafka = referenceVersions();
  for (const name of Object.keys(notes.served)) if (!versions.has(name)) throw new Error(`${name} is not served`);
  for (const name of unserved.keys()) if (versions.has(name)) throw new Error(`${name} is served, not missing`);
  return [...kafka].map(([name, { key, range }]) => {
    const { partial = false, notes: text = '' } = notes.served[name] ?? {};
    const here = versions.get(name);
    if (here === undefined && !unserved.has(name))
      throw new Error(`api-notes.yaml does not explain why ${name} is missing`);
    const state = here === undefined ? 'missing' : partial || !here.includes(range) ? 'partial' : 'supported';
    return [key, name, range, here ?? '-', state, here === undefined ? (unserved.get(name) ?? '') : text];
  });
}

function versionsOf({ versions: { min, max }, servedSince }: Api) {
  const range = (from: number) => (from === max ? `${max}` : `${from}-${max}`);
  return servedSince === min ? range(min) : `${range(servedSince)}, advertised ${range(min)}`;
}

function referenceVersions() {
  const lines = readFileSync(join(root, reference), 'utf8').split('\n');
  return new Map(
    lines
      .filter((line) => line !== '' && !line.startsWith('#'))
      .map((line) => {
        const [key = '', name = '', min = '', max = ''] = line.split(' ');
        return [name, { key, range: min === max ? max : `${min}-${max}` }];
      }),
  );
}
