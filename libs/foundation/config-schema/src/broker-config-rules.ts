import { failure, success, type Result } from '@milena/model';
import { hasConfigVariable } from './security/config-variables';
import { parseValue } from './parse-value';
import { serverKey } from './server-config-layers';
import { unsupportedSecurity } from './security/unsupported-security';

/** Keys that one controller decides for all brokers, so that one broker cannot have a value of its own. */
const CLUSTER_ONLY: ReadonlySet<string> = new Set(['unclean.leader.election.enable']);

/** Kafka lets these change. To keep them here would look as if a listener had been secured by them. */
const OF_A_LISTENER = /^listener\.name\..*\.(ssl|sasl)\./;

/**
 * Checks all that a broker's dynamic configuration is to have; `brokers` says whether it is one broker's or the default of
 * all. INVALID_REQUEST names bad values and keys that cannot change there at runtime. Names that no table has are kept, as
 * Kafka keeps them for plug-ins and tools.
 */
export function validateBrokerConfig(
  entries: Iterable<readonly [key: string, text: string]>,
  brokers: 'one' | 'all',
): Result<void> {
  const messages = [...entries].flatMap(([key, text]) => refusal(key, text, brokers) ?? []);
  return messages.length === 0 ? success(undefined) : failure('INVALID_REQUEST', messages.join('; '));
}

function refusal(key: string, text: string, brokers: 'one' | 'all'): string | undefined {
  if (OF_A_LISTENER.test(key)) return `${key} is read at start only; a store is read again when its file is replaced`;
  // Providers for dynamic values would let a client read the broker's files and environment (CVE-2024-31141).
  if (/^config\.providers(\.|$)/.test(key)) return `${key} is read at start only`;
  const definition = serverKey(key);
  const unsupported = unsupportedSecurity(key, text);
  if (definition === undefined) return unsupported && `${key} ${unsupported}`;
  if (hasConfigVariable(text)) return `${key} cannot use a config provider in a dynamic value`;
  if (definition.update === 'read-only') return `${key} is read at start only`;
  if (definition.update === 'per-broker' && brokers === 'all') return `${key} can be set for a single broker only`;
  if (CLUSTER_ONLY.has(key) && brokers === 'one') return `${key} can be set for all brokers only`;
  if (unsupported !== undefined) return `${key} ${unsupported}`;
  const parsed = parseValue(definition, text);
  return parsed.ok ? undefined : `${key} ${parsed.message}`;
}

/** Whether the value of a broker's key is never to be shown: one that is not ours may be anybody's password. */
export function mayBeSecret(key: string): boolean {
  const definition = serverKey(key);
  return definition === undefined || definition.sensitive === true;
}
