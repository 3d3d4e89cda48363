import {
  hasConfigVariable,
  replaceConfigVariables,
  serverKey,
  type ConfigEntry,
  type ConfigProblem,
} from '@milena/config-schema';
import { configProviders, type Environment } from './config-providers';
import { keyOfVariable } from './environment-entries';

/** The entries with their config provider variables resolved, or all errors. */
export type ResolvedEntries =
  | { readonly ok: true; readonly entries: readonly ConfigEntry[] }
  | { readonly ok: false; readonly problems: readonly ConfigProblem[] };

/**
 * Resolves the `${provider:[path:]key}` variables of entries in rising precedence (KIP-421), and removes the settings of the
 * providers. Kafka keeps a variable that it cannot resolve as literal text, which then works as a password; here it is a problem.
 */
export function resolveConfigVariables(entries: readonly ConfigEntry[], environment: Environment): ResolvedEntries {
  const problems: ConfigProblem[] = [];
  const providers = configProviders(entries, environment, problems);
  if (problems.length > 0) return { ok: false, problems };
  const effective = new Map(entries.map((entry) => [entry.key, entry]));
  const referenced = new Set<string>();
  const resolved = entries.flatMap((entry): ConfigEntry[] => {
    const { key, origin } = entry;
    if (key.startsWith('config.providers.')) return [];
    if (isOtherVariable(entry) || !hasConfigVariable(entry.text)) return [entry];
    if (effective.get(key) !== entry) return [];
    const text = replaceConfigVariables(entry.text, (variable) => {
      if (variable.path === '' && variable.key.startsWith('KAFKA_')) referenced.add(keyOfVariable(variable.key));
      const value = providers.get(variable.provider)?.(variable);
      if (value?.ok === true) return value.value;
      // Without a provider the text may be part of a literal password, so the message does not quote it.
      const message =
        value === undefined
          ? 'contains a variable ${provider:...} whose provider is not in config.providers'
          : `cannot resolve ${variable.text}: ${value.error.message}`;
      problems.push({ origin, key, message });
      return '';
    });
    return [{ key, text, origin: { ...origin, isProvided: true } }];
  });
  if (problems.length > 0) return { ok: false, problems };
  // A variable such as KAFKA_SSL_PASSWORD that only holds a secret for the env provider is not a misspelt key.
  return { ok: true, entries: resolved.filter((entry) => !(isOtherVariable(entry) && referenced.has(entry.key))) };
}

/** Whether the entry is an environment variable that sets no key, such as KAFKA_OPTS. */
function isOtherVariable({ key, origin }: ConfigEntry): boolean {
  return origin.source === 'environment' && serverKey(key) === undefined && !key.startsWith('listener.name.');
}
