import {
  parseValue,
  serverKey,
  type ConfigEntry,
  type ConfigProblem,
  type ConfigValue,
  type ServerConfig,
} from '@milena/config-schema';

/**
 * Matches `listener.name.<listener>.[<mechanism>.]<key>`. The key starts at the last `ssl.` or `sasl.`, because an
 * environment variable spells the listener SASL_SSL as `sasl.ssl`.
 */
const OVERRIDE =
  /^listener\.name\.(.+?)\.(?:(plain|scram-sha-256|scram-sha-512|oauthbearer|digest-md5)\.)?((?:ssl|sasl)\.(?!(?:.*\.)?(?:ssl|sasl|connections)\.).*|connections\.max\.reauth\.ms)$/i;

/** The security configs that are set for a single listener (KIP-103), or for one SASL mechanism of a listener. */
export class ListenerOverrides {
  /** The entries that are not listener overrides. */
  readonly others: ConfigEntry[] = [];
  readonly problems: ConfigProblem[] = [];
  readonly #entries: { readonly listener: string; readonly entry: ConfigEntry }[] = [];
  readonly #values = new Map<string, Map<string, ConfigValue>>();

  constructor(entries: readonly ConfigEntry[]) {
    for (const entry of entries) {
      const [, listener, mechanism, key = ''] = OVERRIDE.exec(entry.key) ?? [];
      const definition = serverKey(key);
      // resolveServerConfig reports a key that is misspelt or has no effect.
      if (listener === undefined || !definition || definition.idle !== undefined || !appliesTo(mechanism, key)) {
        this.others.push(entry);
        continue;
      }
      this.#entries.push({ listener, entry });
      const text = entry.text.trim();
      const parsed = parseValue(definition, text);
      if (parsed.ok) this.of(listener, mechanism).set(key, { text, parsed: parsed.value, origin: entry.origin });
      else {
        const omitsValue = definition.sensitive === true;
        this.problems.push({ origin: entry.origin, key: entry.key, message: parsed.message, omitsValue });
      }
    }
  }

  /**
   * Reports each override whose listener is not among `listeners`. A misspelt name would otherwise leave the intended
   * listener without the setting.
   */
  unknownListenerProblems(listeners: readonly string[]): readonly ConfigProblem[] {
    const known = new Set(listeners.map(normalized));
    return this.#entries.flatMap(({ listener, entry: { key, origin } }) => {
      const message = `names the listener ${normalized(listener)}, which is not in listener.security.protocol.map`;
      return known.has(normalized(listener)) ? [] : { origin, key, message, omitsValue: true };
    });
  }

  /** The overrides set for exactly this listener and mechanism, without inherited values. */
  of(listener: string, mechanism = ''): Map<string, ConfigValue> {
    const name = `${normalized(listener)}/${mechanism.toUpperCase()}`;
    const values = this.#values.get(name) ?? new Map<string, ConfigValue>();
    this.#values.set(name, values);
    return values;
  }

  /** The effective configuration of a listener: `server`, then the listener's overrides, then the mechanism's. */
  keys(server: ServerConfig, listener: string, mechanism?: string): ServerConfig {
    return server.with(this.of(listener)).with(this.of(listener, mechanism));
  }
}

/**
 * Normalizes a listener name. In an environment variable the underscore of SASL_SSL reads as a dot unless it is
 * doubled, which few users know, so both spellings are accepted.
 */
function normalized(listener: string): string {
  return listener.replaceAll('.', '_').toUpperCase();
}

/** Whether a key may have the prefix of this SASL mechanism. Every key is allowed without a mechanism prefix. */
function appliesTo(mechanism: string | undefined, key: string): boolean {
  if (mechanism === undefined || key === 'sasl.jaas.config' || key === 'connections.max.reauth.ms') return true;
  return mechanism.toLowerCase() === 'oauthbearer' && key.startsWith('sasl.oauthbearer.');
}
