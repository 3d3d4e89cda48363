// The text of docs/reference/configuration.md, rendered from the definition table of libs/foundation/config-schema.
import { join } from 'node:path';
import type { KeyDefinition, KeyTable } from '@milena/config-schema';
import { format, resolveConfig } from 'prettier';
import type * as tables from '../../libs/foundation/config-schema/src/config-tables.ts';
import type * as parseValue from '../../libs/foundation/config-schema/src/parse-value.ts';
import type * as synonyms from '../../libs/foundation/config-schema/src/topic-synonyms.ts';
import type * as unsupported from '../../libs/foundation/config-schema/src/unsupported-keys.ts';
import { loadSource, root } from './load-source.ts';

const loadSchema = <Module>(file: string) => loadSource<Module>(`libs/foundation/config-schema/src/${file}.ts`);
const { CLIENT_METRICS_KEYS, GROUP_CONFIG_KEYS, SERVER_KEYS, TOPIC_KEYS } =
  await loadSchema<typeof tables>('config-tables');
const { validValuesText } = await loadSchema<typeof parseValue>('parse-value');
const { TOPIC_SYNONYMS } = await loadSchema<typeof synonyms>('topic-synonyms');
const { UNSUPPORTED_KEYS } = await loadSchema<typeof unsupported>('unsupported-keys');

/** Path of the page in the repository. */
export const configurationPage = join(root, 'docs', 'reference', 'configuration.md');

/** The page as the table is now. */
export async function renderConfigurationPage() {
  const text = renderConfiguration();
  const missing = Object.keys({ ...SERVER_KEYS, ...TOPIC_KEYS }).filter((key) => !text.includes(`\`${key}\``));
  if (missing.length > 0) throw new Error(`the configuration page omits ${missing.join(', ')}`);
  return format(text, { ...(await resolveConfig(configurationPage)), parser: 'markdown' });
}

/** The text of docs/reference/configuration.md, made from the definition table. */
function renderConfiguration() {
  return [
    '# Configuration',
    '',
    'Generated from the definition table in `libs/foundation/config-schema`; edit it there.',
    '',
    "Keys are Kafka's own. A server reads them from `--config <file>` (Java properties), from `KAFKA_*` variables (`.` becomes",
    '`_`, `_` becomes `__`, `-` becomes `___`) and from `--set key=value`; the later of these wins. A misspelt key in a file',
    'ends the process with exit code 2; an unknown variable only warns. A [security setting without effect](../security/secure-a-cluster.md#unsupported-security-settings)',
    'always ends the process.',
    '',
    '## Differences from Kafka',
    '',
    ...differences({ ...SERVER_KEYS, ...TOPIC_KEYS }),
    '',
    '## Server configs',
    '',
    '| name | default | valid values | used by | update mode | description |',
    '|---|---|---|---|---|---|',
    ...rows(withEffect(SERVER_KEYS), ([key, definition]) => [
      `\`${key}\``,
      defaultText(definition),
      validValuesText(definition),
      readersText(definition),
      definition.update,
      definition.doc,
    ]),
    '',
    '## Topic configs',
    '',
    'A topic that does not set a config inherits the listed broker config. The default applies if neither is set.',
    '',
    '| name | default | valid values | broker configs | description |',
    '|---|---|---|---|---|',
    ...rows(TOPIC_KEYS, ([key, definition]) => [
      `\`${key}\``,
      defaultText(definition),
      validValuesText(definition),
      synonymText(key),
      definition.doc,
    ]),
    '',
    '## Group configs',
    '',
    'These configs apply to KIP-848 consumer groups, share groups and streams groups. A group that does not set a config inherits the broker config of the same name with the prefix `group.`, if there is one.',
    '',
    ...plainTable(withEffect(GROUP_CONFIG_KEYS)),
    '',
    '## Client metrics subscription configs',
    '',
    'Set these with `kafka-client-metrics.sh` (KIP-714). The metrics that a client pushes appear at `/metrics` of the broker that received them.',
    '',
    ...plainTable(CLIENT_METRICS_KEYS),
    '',
    '## Keys without effect',
    '',
    "Kafka's files and tools set them, so they are checked, kept and described as Kafka does it. In a server's file each is",
    'named in a warning, except that a [security setting](../security/secure-a-cluster.md#unsupported-security-settings) stops the start.',
    '',
    ...idleReasons({ ...SERVER_KEYS, ...GROUP_CONFIG_KEYS }),
    '',
    '## Configs of other Kafka versions',
    '',
    'Each of these causes one warning at startup and has no effect, with the same exception for security settings:',
    '',
    nameList(UNSUPPORTED_KEYS),
    '',
  ].join('\n');
}

function plainTable(table: KeyTable) {
  return [
    '| name | default | valid values | description |',
    '|---|---|---|---|',
    ...rows(table, ([key, definition]) => [
      `\`${key}\``,
      defaultText(definition),
      validValuesText(definition),
      definition.doc,
    ]),
  ];
}

function rows(table: KeyTable, cells: (entry: [string, KeyDefinition]) => string[]) {
  return Object.entries(table)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map((entry) => `| ${cells(entry).join(' | ')} |`);
}

function withEffect(table: KeyTable) {
  return Object.fromEntries(Object.entries(table).filter(([, { idle }]) => idle === undefined));
}

/** Renders the configs without effect as one list item per reason. */
function idleReasons(table: KeyTable) {
  const reasons = new Map<string, string[]>();
  for (const [key, { idle }] of Object.entries(table)) {
    if (idle !== undefined) reasons.set(idle, [...(reasons.get(idle) ?? []), key]);
  }
  return [...reasons].map(([why, keys]) => `- ${why.charAt(0).toUpperCase()}${why.slice(1)} ${nameList(keys)}`);
}

function nameList(keys: readonly string[]) {
  return `${keys.map((key) => `\`${key}\``).join(', ')}.`;
}

function differences(table: KeyTable) {
  return Object.entries(table)
    .filter(([, definition]) => definition.differs !== undefined)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([key, definition]) => `- \`${key}\`: ${definition.differs ?? ''}`);
}

function defaultText(definition: KeyDefinition) {
  if (definition.required === true) return 'required';
  if (definition.default === undefined) return 'none';
  return definition.default === '' ? 'empty' : `\`${definition.default}\``;
}

function readersText({ scope }: KeyDefinition) {
  if (scope === 'both') return 'broker, controller';
  return scope === 'all' ? 'every role' : scope;
}

function synonymText(key: string) {
  const inherited = Object.entries(TOPIC_SYNONYMS).find(([name]) => name === key)?.[1] ?? [];
  return inherited.length === 0 ? '-' : inherited.map((synonym) => `\`${synonym.key}\``).join(', ');
}
