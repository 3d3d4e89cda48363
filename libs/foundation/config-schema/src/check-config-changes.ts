import { failure, success, type Result } from '@milena/model';
import { GROUP_CONFIG_KEYS, SERVER_KEYS, TOPIC_KEYS } from './config-tables';
import { definitionIn, type KeyTable } from './key-definition';
import { nearestKey } from './nearest-key';
import { TOPIC_SYNONYMS } from './topic-synonyms';
import { isUnsupportedKey } from './unsupported-keys';

const MIN_ISR_KEY = 'min.insync.replicas';
const TABLES = { TOPIC: TOPIC_KEYS, BROKER: SERVER_KEYS, GROUP: GROUP_CONFIG_KEYS } satisfies Record<string, KeyTable>;

type ResourceType = keyof typeof TABLES;

/** A change of one config. `value` is undefined for a deletion. */
interface KeyChange {
  readonly name: string;
  readonly value: string | undefined;
}

/** What the caller knows about a resource before a change. Rules that need an undefined fact are skipped. */
interface ConfiguredResource {
  readonly type: ResourceType;
  /** The configs that are set on the resource itself, and not inherited. */
  readonly ownKeys: { has(key: string): boolean } | undefined;
  readonly replicationFactor?: number | undefined;
}

/**
 * Checks config changes that the CLI or the admin API is about to make, for mistakes that Kafka's protocol accepts.
 * Fails with INVALID_CONFIG for the first unknown name, unless the change deletes a stored one. Otherwise returns
 * warnings. The controller validates the values.
 */
export function checkConfigChanges(
  resource: ConfiguredResource,
  changes: readonly KeyChange[],
): Result<readonly string[]> {
  const { type, ownKeys } = resource;
  const unknown = changes.find(
    ({ name, value }) => !isKnown(type, name) && (value !== undefined || ownKeys?.has(name) === false),
  );
  if (unknown !== undefined) return failure('INVALID_CONFIG', unknownKeyText(type, unknown.name));
  return success(changes.flatMap((change) => warningOf(resource, change) ?? []));
}

function isKnown(type: ResourceType, key: string): boolean {
  return definitionIn(TABLES[type], key) !== undefined || (type === 'BROKER' && isUnsupportedKey(key));
}

function unknownKeyText(type: ResourceType, key: string): string {
  const synonym = type === 'BROKER' ? Object.entries(TOPIC_SYNONYMS).find(([name]) => name === key) : undefined;
  const nearest = synonym?.[1][0]?.key ?? nearestKey(key, Object.keys(TABLES[type]));
  return `unknown ${type.toLowerCase()} config ${key}${nearest === undefined ? '' : `, did you mean ${nearest}?`}`;
}

function warningOf(
  { type, ownKeys, replicationFactor = Infinity }: ConfiguredResource,
  { name, value }: KeyChange,
): string | undefined {
  if (value === undefined)
    return ownKeys?.has(name) === false
      ? `${name} is not set at this level, so deleting it changes nothing`
      : undefined;
  const definition = definitionIn(TABLES[type], name);
  if (definition === undefined) return `${name} is stored, but has no effect in Milena`;
  if (definition.idle !== undefined) return `${name} has no effect: ${definition.idle}`;
  if (name === MIN_ISR_KEY && Number(value) > replicationFactor)
    return `${name}=${value} exceeds the replication factor, so acks=all requires only ${replicationFactor} replica(s)`;
  return undefined;
}
