import { failure, success, type Result } from '@milena/model';
import { TOPIC_KEYS } from './config-tables';
import type { ConfigValue } from './config-value';
import { definitionIn, type KeyDefinition } from './key-definition';
import { TOPIC_SCHEMA_VALIDATION_KEYS } from './keys/schema-validation-keys';
import { REASSIGNMENT_THROTTLE_KEY } from './keys/topic-throttle-keys';
import { nearestKey } from './nearest-key';
import { listItems, validValuesText, parseValue } from './parse-value';
import { TOPIC_SYNONYMS } from './topic-synonyms';
import { TypedConfig, type ServerConfig, type TopicConfig } from './typed-config';

type TopicKey = keyof typeof TOPIC_KEYS;

const UNKNOWN_NAME = 'Unknown topic config name';
/** How much of an invalid value an error message repeats. */
const VALUE_CHARS_MAX = 100;

const definitions = Object.entries<KeyDefinition>(TOPIC_KEYS) as readonly (readonly [TopicKey, KeyDefinition])[];

/** The parsed defaults, computed once because topic configurations are resolved very often. */
const DEFAULTS = Object.fromEntries(
  definitions.map(([key, definition]) => [key, defaultValue(definition)]),
) as Readonly<Record<TopicKey, ConfigValue>>;

/**
 * Validates the configs with which a topic is created or altered. Fails with INVALID_CONFIG, listing every invalid
 * config and its valid values after Kafka's words. A null value (Kafka's "use the default") is accepted for every known config.
 */
export function validateTopicConfig(entries: Iterable<readonly [key: string, text: string | null]>): Result<void> {
  const messages: string[] = [];
  const lags = new Map<string, number>();
  for (const [key, text] of entries) {
    const definition = topicKey(key);
    if (definition === undefined)
      messages.push(messages.length === 0 ? unknownTopicKey(key) : `${UNKNOWN_NAME}: ${key}`);
    else if (text !== null) {
      const parsed = parseValue(definition, text);
      if (!parsed.ok)
        messages.push(
          `Invalid value ${text.slice(0, VALUE_CHARS_MAX)} for configuration ${key}: ${key} ${parsed.message}`,
        );
      else if (typeof parsed.value === 'number') lags.set(key, parsed.value);
    }
  }
  const minLag = lags.get('min.compaction.lag.ms') ?? 0;
  const maxLag = lags.get('max.compaction.lag.ms');
  if (maxLag !== undefined && minLag > maxLag) {
    messages.push('min.compaction.lag.ms must not be greater than max.compaction.lag.ms');
  }
  return messages.length === 0 ? success(undefined) : failure('INVALID_CONFIG', messages.join('; '));
}

/** Describes the valid values of a topic config; undefined for an unknown name. */
export function topicKeyValidValues(key: string): string | undefined {
  const definition = topicKey(key);
  return definition === undefined ? undefined : validValuesText(definition);
}

/**
 * Resolves every config of a topic: the topic's override, else the broker synonym if it is set, else the default. An
 * override that does not parse (written by a newer version) falls back to the broker's value. A tiered topic does not
 * inherit compaction.
 */
export function resolveTopicConfig(own: ReadonlyMap<string, string>, server: ServerConfig): TopicConfig {
  const values = new Map<string, ConfigValue>();
  for (const [key, definition] of definitions) {
    values.set(key, ownValue(key, definition, own) ?? inheritedValue(key, definition, server));
  }
  // The controller cannot reject a default in a broker's file, and compaction would make the log differ from its copy.
  const policy = values.get('cleanup.policy');
  if (values.get('remote.storage.enable')?.parsed === true && policy?.origin.source === 'broker') {
    const parsed = listItems(policy.text ?? '').filter((item) => item !== 'compact');
    values.set('cleanup.policy', { ...policy, text: parsed.join(','), parsed });
  }
  return new TypedConfig(values);
}

/**
 * The definition of a topic config; undefined for an unknown name. Only own properties count, because names come from
 * clients and could be `constructor`.
 */
export function topicKey(key: string): KeyDefinition | undefined {
  return definitionIn(TOPIC_KEYS, key);
}

/** Whether Apache Kafka has a topic config that is in `TOPIC_KEYS`. */
export function isKafkaTopicKey(key: string): boolean {
  const ownKeys = [
    REASSIGNMENT_THROTTLE_KEY,
    'remote.upload.interval.ms',
    'remote.log.restore.in.progress',
    'remote.log.restore.retention.paused',
    'schema.registry.topic.protected',
  ];
  return !ownKeys.includes(key) && !(key in TOPIC_SCHEMA_VALIDATION_KEYS);
}

function ownValue(key: string, definition: KeyDefinition, own: ReadonlyMap<string, string>): ConfigValue | undefined {
  const text = own.get(key);
  if (text === undefined) return undefined;
  const parsed = parseValue(definition, text);
  return parsed.ok ? { text, parsed: parsed.value, origin: { source: 'topic', place: key } } : undefined;
}

function inheritedValue(key: TopicKey, definition: KeyDefinition, server: ServerConfig): ConfigValue {
  for (const synonym of TOPIC_SYNONYMS[key] ?? []) {
    const text = server.text(synonym.key);
    if (text === undefined || !server.isGiven(synonym.key)) continue;
    const scaled = synonym.factor === 1 ? text : inMilliseconds(text, synonym.factor);
    const parsed = parseValue(definition, scaled);
    if (parsed.ok) return { text: scaled, parsed: parsed.value, origin: { source: 'broker', place: synonym.key } };
  }
  return DEFAULTS[key];
}

/** Converts minutes or hours to milliseconds. Any negative time means no limit, which topic configs express as -1. */
function inMilliseconds(text: string, factor: number): string {
  const milliseconds = BigInt(text) * BigInt(factor);
  return milliseconds < 0n ? '-1' : String(milliseconds);
}

function defaultValue(definition: KeyDefinition): ConfigValue {
  const text = definition.default;
  const parsed = text === undefined ? undefined : parseValue(definition, text);
  return {
    text,
    parsed: parsed?.ok === true ? parsed.value : undefined,
    origin: { source: 'default', place: 'default' },
  };
}

/**
 * The error message for an unknown topic config. Computing the edit distance to all configs takes half a millisecond,
 * and a request may have 10,000 topics, so only the likeliest config is compared.
 */
function unknownTopicKey(key: string): string {
  const shared = definitions.map(([name]) => sharedEndsLength(key, name));
  const [likeliest = ''] = definitions[shared.indexOf(Math.max(...shared))] ?? [];
  const nearest = nearestKey(key, [likeliest]);
  return nearest === undefined ? `${UNKNOWN_NAME}: ${key}` : `${UNKNOWN_NAME}: ${key}, did you mean ${nearest}?`;
}

/** Length of the common prefix plus that of the common suffix. */
function sharedEndsLength(left: string, right: string): number {
  const lengthMax = Math.min(left.length, right.length);
  let prefix = 0;
  let suffix = 0;
  while (prefix < lengthMax && left[prefix] === right[prefix]) prefix += 1;
  while (suffix < lengthMax && left.at(-1 - suffix) === right.at(-1 - suffix)) suffix += 1;
  return prefix + suffix;
}
