import { failure, success, type Result } from '@milena/model';
import { hasConfigVariable } from './security/config-variables';
import { parseValue } from './parse-value';
import { serverKey } from './server-config-layers';
import { unsupportedSecurity } from './security/unsupported-security';

/** Configs that the controller applies cluster-wide, so they cannot be set for a single broker. */
const CLUSTER_ONLY: ReadonlySet<string> = new Set(['unclean.leader.election.enable']);

/**
 * Per-listener security configs. Kafka can update them dynamically and Milena cannot, so storing one would falsely
 * suggest that it secures the listener.
 */
const LISTENER_SECURITY_KEY = /^listener\.name\..*\.(ssl|sasl)\./;

/**
 * Validates the complete dynamic configuration of one broker (`brokers` is `one`) or the cluster-wide default (`all`).
 * Fails with INVALID_REQUEST, listing the invalid values and the configs that cannot be updated at that level. Unknown
 * names are accepted, because Kafka stores them for plugins and tools.
 */
export function validateBrokerConfig(
  entries: Iterable<readonly [key: string, text: string]>,
  brokers: 'one' | 'all',
): Result<void> {
  const messages = [...entries].flatMap(([key, text]) => brokerConfigError(key, text, brokers) ?? []);
  return messages.length === 0 ? success(undefined) : failure('INVALID_REQUEST', messages.join('; '));
}

function brokerConfigError(key: string, text: string, brokers: 'one' | 'all'): string | undefined {
  if (LISTENER_SECURITY_KEY.test(key))
    return `${key} cannot be updated dynamically; to rotate a keystore or truststore, replace its file`;
  // Providers for dynamic values would let a client read the broker's files and environment (CVE-2024-31141).
  if (/^config\.providers(\.|$)/.test(key)) return `${key} cannot be updated dynamically`;
  const definition = serverKey(key);
  const unsupported = unsupportedSecurity(key, text);
  if (definition === undefined) return unsupported && `${key} ${unsupported}`;
  if (hasConfigVariable(text)) return `${key} cannot use a config provider in a dynamic value`;
  if (definition.update === 'read-only') return `${key} cannot be updated dynamically`;
  if (definition.update === 'per-broker' && brokers === 'all')
    return `${key} can be set only for a single broker, not as a cluster-wide default`;
  if (CLUSTER_ONLY.has(key) && brokers === 'one')
    return `${key} can be set only as a cluster-wide default, not for a single broker`;
  if (unsupported !== undefined) return `${key} ${unsupported}`;
  const parsed = parseValue(definition, text);
  return parsed.ok ? undefined : `${key} ${parsed.message}`;
}

/**
 * Whether the value of a broker config must be hidden. An unknown config counts as sensitive, because it may hold a
 * plugin's password.
 */
export function mayBeSecret(key: string): boolean {
  const definition = serverKey(key);
  return definition === undefined || definition.sensitive === true;
}
