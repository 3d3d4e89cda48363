import {
  parseValue,
  serverKey,
  type ConfigEntry,
  type ConfigProblem,
  type ConfigValue,
  type ServerConfig,
} from '@milena/config-schema';

const OVERRIDE =
  /^listener\.name\.(.+?)\.(?:(plain|scram-sha-256|scram-sha-512|oauthbearer|digest-md5)\.)?((?:ssl|sasl)\..*|connections\.max\.reauth\.ms)$/i;

/** The keys of security that are set for one listener (KIP-103), or for one of its mechanisms. */
export class ListenerOverrides {
  /** The entries that are none. */
  readonly others: ConfigEntry[] = [];
  readonly problems: ConfigProblem[] = [];
  readonly #values = new Map<string, Map<string, ConfigValue>>();

  constructor(entries: readonly ConfigEntry[]) {
    for (const entry of entries) {
      const [, listener, mechanism, key = ''] = OVERRIDE.exec(entry.key) ?? [];
      const definition = serverKey(key);
      // One that is misspelt or has no effect is told as it would be without its prefix.
      if (listener === undefined || definition === undefined || definition.idle !== undefined) {
        this.others.push({ ...entry, key: key || entry.key });
        continue;
      }
      const text = entry.text.trim();
      const parsed = parseValue(definition, text);
      if (parsed.ok) this.of(listener, mechanism).set(key, { text, parsed: parsed.value, origin: entry.origin });
      else {
        const omitsValue = definition.sensitive === true;
        this.problems.push({ origin: entry.origin, key: entry.key, message: parsed.message, omitsValue });
      }
    }
  }

  /** What is set for exactly this. */
  of(listener: string, mechanism = ''): Map<string, ConfigValue> {
    // A variable's name cannot tell the underscore of SASL_SSL from a dot unless it doubles it, which few know.
    const name = `${listener.replaceAll('.', '_')}/${mechanism}`.toUpperCase();
    const values = this.#values.get(name) ?? new Map<string, ConfigValue>();
    this.#values.set(name, values);
    return values;
  }

  /** All keys as they hold there. */
  keys(server: ServerConfig, listener: string, mechanism?: string): ServerConfig {
    return server.with(this.of(listener)).with(this.of(listener, mechanism));
  }
}
