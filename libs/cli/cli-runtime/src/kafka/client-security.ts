import type { ConnectionOptions } from 'node:tls';
import { readPropertiesFile, resolveConfigVariables } from '@milena/config';
import {
  jaasLoginModule,
  parseValue,
  problemText,
  serverKey,
  unsupportedSecurity,
  type ConfigEntry,
} from '@milena/config-schema';
import { silentLogger } from '@milena/platform';
import { clientOptions, exportPem, KeyStores, type PemSettings } from '@milena/tls';
import { CommandFailure } from '../command-failure';

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/** The TLS and SASL settings of a command. Without both, it connects in plaintext and does not authenticate. */
export interface ClientSecurity {
  readonly tls?: { readonly options: (host?: string) => ConnectionOptions; readonly hasCertificate: boolean };
  readonly sasl?: {
    readonly mechanism: (typeof MECHANISMS)[number];
    readonly username: string;
    readonly password: string;
  };
}

type SecurityWith<Tls> = Pick<ClientSecurity, 'sasl'> & { readonly tls?: Tls };

/** The `--command-config` option of every command that connects to a cluster. */
export interface CommandConfig {
  /** Path of a properties file in the format of the Java clients. */
  readonly commandConfig?: string | undefined;
}

/** Checks a security key by the rules for servers. `securityOf` checks the two that only clients have. */
function valueProblem(key: string, text: string): string | undefined {
  if (key === 'security.protocol' || key === 'sasl.mechanism') return undefined;
  const definition = /^(ssl|sasl)\./.test(key) ? serverKey(key) : undefined;
  const parsed = definition && parseValue(definition, text);
  return parsed?.ok === false ? parsed.message : unsupportedSecurity(key, text);
}

/**
 * Resolves config variables in a client's entries and validates the values. Throws an error that lists all problems.
 */
function clientKeys(entries: readonly ConfigEntry[]): ReadonlyMap<string, string> {
  const resolved = resolveConfigVariables(entries, process.env);
  if (!resolved.ok) throw new Error(resolved.problems.map(problemText).join('\n'));
  const effective = [...new Map(resolved.entries.map((entry) => [entry.key, entry])).values()];
  const problems = effective.flatMap(({ key, text, origin }) => {
    const message = valueProblem(key, text);
    return message === undefined ? [] : problemText({ origin, key, message, omitsValue: key === 'sasl.jaas.config' });
  });
  if (problems.length > 0) throw new Error(problems.join('\n'));
  return new Map(effective.map(({ key, text }) => [key, text.trim()]));
}

function securityOf<Tls>(keys: ReadonlyMap<string, string>, tlsOf: (stores: KeyStores) => Tls): SecurityWith<Tls> {
  const protocol = keys.get('security.protocol')?.toUpperCase() ?? 'PLAINTEXT';
  if (!/^(SASL_)?(SSL|PLAINTEXT)$/.test(protocol))
    throw new Error('security.protocol must be one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL');
  const stores =
    protocol.endsWith('SSL') &&
    new KeyStores((key) => keys.get(key), silentLogger, { checkUris() {}, nowMs: () => performance.now() });
  const tls = stores && { tls: tlsOf(stores) };
  if (!protocol.startsWith('SASL')) return { ...tls };
  const mechanism = MECHANISMS.find((each) => each === keys.get('sasl.mechanism'));
  if (mechanism === undefined) throw new Error(`sasl.mechanism must be one of ${MECHANISMS.join(', ')}`);
  const { username, password } = Object.fromEntries(jaasLoginModule(keys.get('sasl.jaas.config'))?.options ?? []);
  if (!username || !password) throw new Error('sasl.jaas.config must have username and password');
  return { ...tls, sasl: { mechanism, username, password } };
}

/** Runs `read`, and converts its error to a CommandFailure that names the file. */
function reading<Value>(file: string, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    throw new CommandFailure(2, `client properties ${file}: ${(error as Error).message}`);
  }
}

/** Reads the keys of a `--command-config` file or a profile. Throws a CommandFailure if it is unreadable or invalid. */
export function clientProperties(file: string): ReadonlyMap<string, string> {
  return reading(file, () => clientKeys(readPropertiesFile(file)));
}

/** Reads the `--command-config` file. Throws a CommandFailure if it is unreadable or invalid. */
export function clientSecurity({ commandConfig: file }: CommandConfig): ClientSecurity {
  if (!file) return {};
  const keys = clientProperties(file);
  return reading(file, () =>
    securityOf(keys, (stores) => ({
      options: (host?: string) => clientOptions(stores, host),
      hasCertificate: stores.current().options.cert !== undefined,
    })),
  );
}

/** Like `clientSecurity`, but with the keystore and the truststore as PEM text, for a client in another process. */
export function portableSecurity(file: string): SecurityWith<PemSettings> {
  const keys = clientProperties(file);
  return reading(file, () => securityOf(keys, exportPem));
}
