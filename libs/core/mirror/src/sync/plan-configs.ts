import { CONFIG_SOURCES, listItems, topicKey, validateTopicConfig } from '@milena/config-schema';
import { LONG_MAX_TEXT } from '@milena/model';

/** The keys that decide which records a topic retains or accepts. The source's defaults of these are mirrored too. */
const EFFECTIVE_KEYS: ReadonlySet<string> = new Set([
  'cleanup.policy',
  'delete.retention.ms',
  'max.compaction.lag.ms',
  'max.decompressed.message.bytes',
  'max.message.bytes',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
  'message.timestamp.type',
  'min.compaction.lag.ms',
  'retention.bytes',
  'retention.ms',
]);

/** Throttles and tiered storage depend on the brokers of a cluster, and each cluster's registry protects its own topic. */
const LOCAL_KEY = /\.throttled\.|^remote\.|^local\.retention\.|^schema\.registry\./;

/** The key that Kafka 3.6 has split into two, and that Kafka 4.0 has removed (KIP-937). */
const TIMESTAMP_DIFFERENCE_KEY = 'message.timestamp.difference.max.ms';
const TIMESTAMP_KEYS = ['message.timestamp.after.max.ms', 'message.timestamp.before.max.ms'];

/** The configs of a new mirror topic. Until it has those of its source, not even a failover may delete a record. */
const INITIAL_MIRROR_CONFIGS: ReadonlyMap<string, string> = new Map([
  ['cleanup.policy', 'delete'],
  ['retention.bytes', '-1'],
  ['retention.ms', '-1'],
]);

/** A config of a source topic, as DescribeConfigs returns it. */
export interface SourceConfig {
  readonly name: string;
  readonly value: string | null;
  readonly configSource: number;
}

/** How the configs of a mirror topic must change. */
interface ConfigPlan {
  /** The keys to set, and with `undefined` those to delete. */
  readonly changes: ReadonlyMap<string, string | undefined>;
  /** Why each of some configs of the source is not mirrored, such as `unknown topic config a.b`. */
  readonly skipped: readonly string[];
}

/** The keys of the source topic that `initialConfigs` reads. */
export const INITIAL_CONFIG_KEYS = [
  'cleanup.policy',
  'delete.retention.ms',
  'max.compaction.lag.ms',
  'min.compaction.lag.ms',
] as const;

/**
 * Returns the configs with which a mirror topic is created. A start time must not apply to a compacted topic, whose old
 * records hold live keys, so its leaders must know the policy before their first fetch.
 */
export function initialConfigs(source: readonly SourceConfig[], hasStartTime: boolean): ReadonlyMap<string, string> {
  const configs = new Map(INITIAL_MIRROR_CONFIGS);
  const policy = source.find(({ name }) => name === 'cleanup.policy')?.value ?? '';
  if (hasStartTime && listItems(policy).includes('compact'))
    for (const [key, value] of planConfigs(source, new Map()).changes) if (value !== undefined) configs.set(key, value);
  return configs;
}

/** Compares the configs that are set on a mirror topic with those of its source. */
export function planConfigs(source: readonly SourceConfig[], local: ReadonlyMap<string, string>): ConfigPlan {
  const wanted = wantedConfigs(source);
  const changes = new Map<string, string | undefined>();
  const skipped: string[] = [];
  for (const [key, value] of wanted) {
    if (local.get(key) === value) continue;
    const validated = validateTopicConfig([[key, value]]);
    if (validated.ok) changes.set(key, value);
    else skipped.push(topicKey(key) === undefined ? `unknown topic config ${key}` : validated.error.message);
  }
  for (const key of local.keys())
    if (!wanted.has(key) && !LOCAL_KEY.test(key) && !EFFECTIVE_KEYS.has(key)) changes.set(key, undefined);
  return { changes, skipped };
}

function wantedConfigs(source: readonly SourceConfig[]): ReadonlyMap<string, string> {
  const wanted = new Map<string, string>();
  for (const { name, value, configSource } of source) {
    const isMirrored = EFFECTIVE_KEYS.has(name) || (configSource === CONFIG_SOURCES.topic && !LOCAL_KEY.test(name));
    if (isMirrored && value !== null && name !== TIMESTAMP_DIFFERENCE_KEY) wanted.set(name, value);
  }
  const difference = source.find(({ name }) => name === TIMESTAMP_DIFFERENCE_KEY)?.value ?? undefined;
  if (difference !== undefined)
    for (const key of TIMESTAMP_KEYS)
      if ((wanted.get(key) ?? LONG_MAX_TEXT) === LONG_MAX_TEXT) wanted.set(key, difference);
  return wanted;
}
