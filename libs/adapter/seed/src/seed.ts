import { checkIntegerInRange, checkPropertyNames, textsOf } from './checks';
import { parseSchemas, type SeedSchema } from './seed-schemas';
import { parseTopics, type SeedTopic } from './seed-topics';

const BROKERS_MAX = 9;
const PACKAGE_OPTIONS = ['port', 'host', 'advertisedHost', 'firstBrokerId', 'dataDir', 'chaos', 'log'] as const;
const SECURITY_OPTIONS = ['tls', 'users', 'acls'] as const;

/** The options of a development cluster that mean the same wherever it runs. */
export interface Seed {
  readonly topics: readonly SeedTopic[];
  readonly schemas: readonly SeedSchema[];
  readonly brokers: number | undefined;
  /** Broker configs by key. They override `env`. */
  readonly config: Readonly<Record<string, string>>;
  /** Broker configs as `KAFKA_*` variables. */
  readonly env: Readonly<Record<string, string>>;
  readonly developmentDefaults: boolean;
  /** The names of the given options that only `milena-kafka` applies, and that are safe to ignore elsewhere. */
  readonly packageOptions: readonly string[];
  /** The names of the given options that secure a cluster. Only `milena-kafka` applies them. */
  readonly securityOptions: readonly string[];
}

/** Parses the options of `startKafka`, or the content of a seed file. Throws on the first invalid option. */
export function parseSeed(options: unknown): Seed {
  checkPropertyNames(
    options,
    [
      'topics',
      'brokers',
      'config',
      'env',
      'developmentDefaults',
      'schemaRegistry',
      ...PACKAGE_OPTIONS,
      ...SECURITY_OPTIONS,
    ],
    'the cluster options',
  );
  const { brokers, log = 'warn', developmentDefaults = true } = options;
  if (typeof developmentDefaults !== 'boolean') throw new Error('developmentDefaults must be true or false');
  checkIntegerInRange('brokers', brokers, [1, BROKERS_MAX]);
  if (!['debug', 'info', 'warn', 'error'].some((level) => level === log))
    throw new Error('log must be debug, info, warn or error');
  checkIntegerInRange('port', options.port, [0, 65_535]);
  return {
    topics: parseTopics(options.topics),
    schemas: parseSchemas(options.schemaRegistry),
    brokers,
    config: textsOf('config', options.config),
    env: textsOf('env', options.env),
    developmentDefaults,
    packageOptions: PACKAGE_OPTIONS.filter((name) => options[name] !== undefined),
    securityOptions: SECURITY_OPTIONS.filter((name) => options[name] !== undefined && options[name] !== false),
  };
}
