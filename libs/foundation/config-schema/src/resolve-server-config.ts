import { SERVER_KEYS } from './config-tables';
import type { ConfigEntry, ConfigProblem, ConfigValue } from './config-value';
import { crossKeyProblems } from './resolve/cross-key-problems';
import type { KeyDefinition } from './key-definition';
import { nearestKey } from './nearest-key';
import { parseValue } from './parse-value';
import { applyMetadataMode } from './resolve/apply-metadata-mode';
import { TypedConfig, type ServerConfig } from './typed-config';
import { isUnsupportedKey, UNSUPPORTED_KEYS } from './unsupported-keys';
import { unsupportedSecurity } from './security/unsupported-security';

/** A validated server configuration with its warnings, or all of its errors. */
export type ResolvedServerConfig =
  | { readonly ok: true; readonly config: ServerConfig; readonly warnings: readonly ConfigProblem[] }
  | { readonly ok: false; readonly problems: readonly ConfigProblem[] };

const DEFAULT_ORIGIN = { source: 'default', place: 'default' } as const;
const definitions: ReadonlyMap<string, KeyDefinition> = new Map(Object.entries<KeyDefinition>(SERVER_KEYS));

/**
 * Validates config entries and fills in the defaults. A later entry overrides an earlier one with the same key, and the
 * errors of all individual keys are reported together.
 * - A Kafka config without effect, or an unknown key from the environment, causes a warning.
 * - Any other unknown key is an error that suggests the closest known key.
 * - A security setting without effect is always an error.
 */
export function resolveServerConfig(entries: readonly ConfigEntry[]): ResolvedServerConfig {
  const problems = securityProblems(entries);
  const rejected = new Set(problems.map(({ key }) => key));
  const warnings: ConfigProblem[] = [];
  const written = new Map<string, ConfigEntry>();
  for (const entry of entries) {
    if (rejected.has(entry.key)) continue;
    if (definitions.has(entry.key)) {
      written.delete(entry.key);
      written.set(entry.key, entry);
    } else if (isUnsupportedKey(entry.key)) {
      if (!warnings.some(({ key }) => key === entry.key)) warnings.push(unsupported(entry));
    } else if (entry.origin.source === 'environment') {
      warnings.push(unknown(entry));
    } else {
      problems.push(unknown(entry));
    }
  }
  warnings.push(...applyMetadataMode(written));
  const values = new Map<string, ConfigValue>();
  for (const [key, definition] of definitions) {
    const entry = written.get(key);
    const value = valueOf(key, definition, entry);
    if ('message' in value) problems.push(value);
    else values.set(key, value);
    if (entry !== undefined && definition.idle !== undefined) warnings.push(idle(entry, definition.idle));
  }
  const config: ServerConfig = new TypedConfig(values);
  if (problems.length === 0) problems.push(...crossKeyProblems(config));
  return problems.length > 0 ? { ok: false, problems } : { ok: true, config, warnings };
}

function securityProblems(entries: readonly ConfigEntry[]): ConfigProblem[] {
  const effective = new Map(entries.map((entry) => [entry.key, entry]));
  return [...effective.values()].flatMap((entry) => {
    const { key, text, origin } = entry;
    const message = unsupportedSecurity(key, text);
    if (message === undefined) return [];
    const isKnown = definitions.has(key) || isUnsupportedKey(key);
    return { origin, key, message: isKnown ? message : `${message} (${unknown(entry).message})`, omitsValue: true };
  });
}

function valueOf(key: string, definition: KeyDefinition, entry: ConfigEntry | undefined): ConfigValue | ConfigProblem {
  const text = entry?.text.trim() ?? definition.default;
  const origin = entry?.origin ?? DEFAULT_ORIGIN;
  if (text === undefined || (text === '' && definition.required === true)) {
    if (definition.required !== true) return { text, parsed: undefined, origin };
    return { origin: entry?.origin, key, message: 'is required but not set' };
  }
  const parsed = parseValue(definition, text);
  if (parsed.ok) return { text, parsed: parsed.value, origin };
  return { origin, key, message: parsed.message, omitsValue: definition.sensitive === true };
}

function idle({ key, origin }: ConfigEntry, reason: string): ConfigProblem {
  return { origin, key, message: `has no effect: ${reason}`, omitsValue: true };
}

function unsupported({ key, origin }: ConfigEntry): ConfigProblem {
  const message = key.startsWith('listener.name.')
    ? 'has no effect with a listener prefix'
    : 'is an internal config of Kafka or one of another version, and has no effect';
  return { origin, key, message, omitsValue: true };
}

function unknown({ key, origin }: ConfigEntry): ConfigProblem {
  const nearest = nearestKey(key, [...definitions.keys(), ...UNSUPPORTED_KEYS]);
  const message = nearest === undefined ? 'unknown key' : `unknown key, did you mean ${nearest}?`;
  return { origin, key, message, omitsValue: true };
}
