import { CLIENT_METRICS_KEYS, GROUP_CONFIG_KEYS, SERVER_KEYS, TOPIC_KEYS } from './config-tables';
import type { KeyDefinition, KeyTable } from './key-definition';
import { acceptedText } from './parse-value';
import { TOPIC_SYNONYMS } from './topic-synonyms';
import { UNSUPPORTED_KEYS } from './unsupported-keys';

/** The text of docs/reference/configuration.md, made from the definition table. */
export function renderConfiguration(): string {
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
    '## Where we differ from Kafka',
    '',
    ...differences({ ...SERVER_KEYS, ...TOPIC_KEYS }),
    '',
    '## Server keys',
    '',
    '| key | default | accepts | read by | update | what it does |',
    '|---|---|---|---|---|---|',
    ...rows(withEffect(SERVER_KEYS), ([key, definition]) => [
      `\`${key}\``,
      defaultText(definition),
      acceptedText(definition),
      readersText(definition),
      definition.update,
      definition.doc,
    ]),
    '',
    '## Topic keys',
    '',
    "A topic without a value of its own takes the broker's; the default stands where neither is given.",
    '',
    '| key | default | accepts | broker keys | what it does |',
    '|---|---|---|---|---|',
    ...rows(TOPIC_KEYS, ([key, definition]) => [
      `\`${key}\``,
      defaultText(definition),
      acceptedText(definition),
      synonymText(key),
      definition.doc,
    ]),
    '',
    '## Group keys',
    '',
    "Of groups of the KIP-848 protocol. A group without a value of its own takes the broker's, whose key has `group.` before it.",
    '',
    ...plainTable(withEffect(GROUP_CONFIG_KEYS)),
    '',
    '## Keys of subscriptions to client metrics',
    '',
    '`kafka-client-metrics.sh` sets them (KIP-714). What clients push is shown at `/metrics` of the broker they push to.',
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
    '## Keys of other Kafka versions',
    '',
    "In a server's configuration each is named once in a warning, with the same exception for security settings:",
    '',
    nameList(UNSUPPORTED_KEYS),
    '',
  ].join('\n');
}

function plainTable(table: KeyTable): readonly string[] {
  return [
    '| key | default | accepts | what it does |',
    '|---|---|---|---|',
    ...rows(table, ([key, definition]) => [
      `\`${key}\``,
      defaultText(definition),
      acceptedText(definition),
      definition.doc,
    ]),
  ];
}

function rows(table: KeyTable, cells: (entry: readonly [string, KeyDefinition]) => readonly string[]): string[] {
  return Object.entries(table)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map((entry) => `| ${cells(entry).join(' | ')} |`);
}

function withEffect(table: KeyTable): KeyTable {
  return Object.fromEntries(Object.entries(table).filter(([, { idle }]) => idle === undefined));
}

/** One paragraph for each reason why keys have no effect. */
function idleReasons(table: KeyTable): string[] {
  const reasons = new Map<string, string[]>();
  for (const [key, { idle }] of Object.entries(table)) {
    if (idle !== undefined) reasons.set(idle, [...(reasons.get(idle) ?? []), key]);
  }
  return [...reasons].map(([why, keys]) => `- ${why.charAt(0).toUpperCase()}${why.slice(1)} ${nameList(keys)}`);
}

function nameList(keys: readonly string[]): string {
  return `${keys.map((key) => `\`${key}\``).join(', ')}.`;
}

function differences(table: KeyTable): string[] {
  return Object.entries(table)
    .filter(([, definition]) => definition.differs !== undefined)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([key, definition]) => `- \`${key}\`: ${definition.differs ?? ''}`);
}

function defaultText(definition: KeyDefinition): string {
  if (definition.required === true) return 'required';
  if (definition.default === undefined) return 'none';
  return definition.default === '' ? 'empty' : `\`${definition.default}\``;
}

function readersText({ scope }: KeyDefinition): string {
  if (scope === 'both') return 'broker, controller';
  return scope === 'all' ? 'every role' : scope;
}

function synonymText(key: string): string {
  const synonyms = Object.entries(TOPIC_SYNONYMS).find(([name]) => name === key)?.[1] ?? [];
  return synonyms.length === 0 ? '-' : synonyms.map((synonym) => `\`${synonym.key}\``).join(', ');
}
