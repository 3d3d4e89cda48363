import {
  parseValue,
  serverKey,
  type ConfigEntry,
  type ConfigProblem,
  type ConfigValue,
  type ServerConfig,
} from '@milena/config-schema';

/** The key starts at the last `ssl.` or `sasl.`, because a variable spells the listener SASL_SSL as `sasl.ssl`. */
const OVERRIDE =
  /^listener\.name\.(.+?)\.(?:(plain|scram-sha-256|scram-sha-512|oauthbearer|digest-md5)\.)?((?:ssl|sasl)\.(?!(?:.*\.)?(?:ssl|sasl|connections)\.).*|connections\.max\.reauth\.ms)$/i;

/** The keys of security that are set for one listener (KIP-103), or for one of its mechanisms. */
export class ListenerOverrides {
  /** The entries that are none. */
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

  /** Reports each key whose listener is not among `listeners`. Such a key would leave the intended listener without it. */
  unknownListenerProblems(listeners: readonly string[]): readonly ConfigProblem[] {
    const known = new Set(listeners.map(normalized));
    return this.#entries.flatMap(({ listener, entry: { key, origin } }) => {
      const message = `names the listener ${normalized(listener)}, which is not in listener.security.protocol.map`;
      return known.has(normalized(listener)) ? [] : { origin, key, message, omitsValue: true };
    });
  }

  /** What is set for exactly this. */
  of(listener: string, mechanism = ''): Map<string, ConfigValue> {
    const name = `${normalized(listener)}/${mechanism.toUpperCase()}`;
    const values = this.#values.get(name) ?? new Map<string, ConfigValue>();
    this.#values.set(name, values);
    return values;
  }

  /** All keys as they hold there. */
  keys(server: ServerConfig, listener: string, mechanism?: string): ServerConfig {
    return server.with(this.of(listener)).with(this.of(listener, mechanism));
  }
}

/** A variable's name cannot tell the underscore of SASL_SSL from a dot unless it doubles it, which few know. */
function normalized(listener: string): string {
  return listener.replaceAll('.', '_').toUpperCase();
}

/** Whether a key is read with the prefix of this SASL mechanism. Every key is read without one. */
function appliesTo(mechanism: string | undefined, key: string): boolean {
  if (mechanism === undefined || key === 'sasl.jaas.config' || key === 'connections.max.reauth.ms') return true;
  return mechanism.toLowerCase() === 'oauthbearer' && key.startsWith('sasl.oauthbearer.');
}
