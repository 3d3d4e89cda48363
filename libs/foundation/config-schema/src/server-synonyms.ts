import type { ConfigSynonym } from './described-config';
import { SERVER_KEYS } from './config-tables';
import type { KeyDefinition } from './key-definition';
import { parseValue } from './parse-value';
import { dynamicKey, type ServerConfigLayers } from './server-config-layers';
import { TOPIC_SYNONYMS } from './topic-synonyms';

type ServerKey = keyof typeof SERVER_KEYS;

/**
 * Groups of configs that set the same value in different units, in order of precedence: `log.retention.ms`, `.minutes`,
 * `.hours`.
 */
const UNIT_VARIANTS: readonly (readonly ServerKey[])[] = Object.values(TOPIC_SYNONYMS)
  .filter((synonyms) => synonyms.length > 1)
  .map((synonyms) => synonyms.map(({ key }) => key));

/**
 * The synonyms of a server config in order of precedence, as Kafka lists them: by source, and within each source by
 * unit variant. Entries before the first value of `name` itself are omitted, so a config without any value has no
 * synonyms even if one of its unit variants is set.
 */
export function serverSynonyms(name: ServerKey, layers: ServerConfigLayers): readonly ConfigSynonym[] {
  const family = UNIT_VARIANTS.find((keys) => keys.includes(name)) ?? [name];
  const given = [
    ...family.flatMap((key) => dynamicSynonym(key, layers.broker, 'broker')),
    ...family.flatMap((key) => dynamicSynonym(key, layers.cluster, 'cluster')),
    ...family.filter((key) => layers.server.isGiven(key)).map((key) => synonym(key, layers.server.text(key), 'static')),
    ...family.flatMap((key) => defaultSynonym(key, SERVER_KEYS[key])),
  ];
  const first = given.findIndex((each) => each.name === name);
  return first === -1 ? [] : given.slice(first);
}

function dynamicSynonym(
  key: ServerKey,
  entries: ReadonlyMap<string, string>,
  source: 'broker' | 'cluster',
): readonly ConfigSynonym[] {
  const value = entries.get(key);
  const definition = dynamicKey(key);
  const isInForce = value !== undefined && definition !== undefined && parseValue(definition, value).ok;
  return isInForce ? [synonym(key, value, source)] : [];
}

function defaultSynonym(key: ServerKey, definition: KeyDefinition): readonly ConfigSynonym[] {
  return definition.default === undefined ? [] : [synonym(key, definition.default, 'default')];
}

function synonym(name: string, value: string | undefined, source: ConfigSynonym['source']): ConfigSynonym {
  return { name, value, source };
}
