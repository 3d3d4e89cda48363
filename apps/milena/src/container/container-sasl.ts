import { CommandFailure } from '@milena/cli-runtime';
import { jaasLoginModule, parseJaasFile } from '@milena/config-schema';
import { SCRAM_MECHANISMS } from '@milena/metadata';
import { listenerItems } from '../dev/dev-listeners';
import type { ContainerMachine } from './container-machine';

type Environment = Readonly<Record<string, string | undefined>>;

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const OF_REGISTRY = 'schema.registry.kafka.sasl';
const PROTOCOL_MAP = 'listener.security.protocol.map';

/** The SASL settings that other images take from a JAAS file or from variables of their own. */
export interface ContainerSasl {
  readonly keys: Readonly<Record<string, string>>;
  /** The users of a new cluster, as values of `storage format --add-scram`. */
  readonly scramUsers: readonly string[];
  /** The mechanism and the login module with which the broker is a client of its own cluster. */
  readonly login: { readonly mechanism: string; readonly module: string } | undefined;
  readonly warnings: readonly string[];
}

/** Converts the JAAS file that `KAFKA_OPTS` names, and Bitnami's users, to config keys. Throws a CommandFailure. */
export function containerSasl(
  given: ReadonlyMap<string, string>,
  variables: Environment,
  machine: ContainerMachine,
): ContainerSasl {
  const entries = jaasEntries(variables, machine);
  const users = bitnamiUsers(variables);
  const pairs = (given.get(PROTOCOL_MAP) ?? '')
    .toUpperCase()
    .split(',')
    .map((pair) => pair.trim().split(':'));
  const protocols = new Map(pairs.map(([name = '', protocol = '']) => [name, protocol]));
  const controllerName = given.get('controller.listener.names')?.toUpperCase() ?? '';
  const keys: Record<string, string> = {};
  const warnings: string[] = [];
  const ofController = protocols.get(controllerName);
  if (ofController?.startsWith('SASL_') === true) {
    protocols.set(controllerName, ofController.slice('SASL_'.length));
    keys[PROTOCOL_MAP] = [...protocols].map((pair) => pair.join(':')).join(',');
    warnings.push(`the listener ${controllerName} runs without SASL, because Milena's controllers have none`);
  }
  if (users.length > 0 && !given.has('sasl.enabled.mechanisms'))
    keys['sasl.enabled.mechanisms'] = ['PLAIN', ...SCRAM_MECHANISMS].join(',');
  const fallback = entries.get('KafkaServer') ?? plainModuleOf(users);
  for (const { name } of listenerItems('listeners', given.get('listeners'))) {
    const key = `listener.name.${name.toLowerCase()}.plain.sasl.jaas.config`;
    const modules = entries.get(`${name.toLowerCase()}.KafkaServer`) ?? fallback;
    const plain = modules.find((text) => jaasLoginModule(text)?.name === PLAIN_MODULE);
    // In a variable, an underscore of the name reads as a dot.
    const isGiven = given.has(key) || given.has(key.replaceAll('_', '.'));
    if (plain !== undefined && !isGiven && (protocols.get(name) ?? name).startsWith('SASL_')) keys[key] = plain;
  }
  const scramUsers = users.flatMap(([name, password]) =>
    SCRAM_MECHANISMS.map((mechanism) => `${mechanism}=[name="${name}",password="${password}"]`),
  );
  const login = brokerLogin(given, fallback);
  if (login !== undefined && !given.has(`${OF_REGISTRY}.jaas.config`))
    Object.assign(keys, {
      [`${OF_REGISTRY}.mechanism`]: login.mechanism,
      [`${OF_REGISTRY}.jaas.config`]: login.module,
    });
  return { keys, scramUsers, login, warnings };
}

function brokerLogin(given: ReadonlyMap<string, string>, modules: readonly string[]): ContainerSasl['login'] {
  const named = given.get('sasl.mechanism.inter.broker.protocol') ?? given.get('sasl.enabled.mechanisms') ?? 'PLAIN';
  const mechanism = ['PLAIN', ...SCRAM_MECHANISMS].find((each) => named.includes(each));
  const module = modules.find((text) => jaasLoginModule(text)?.options.has('username'));
  return mechanism === undefined || module === undefined ? undefined : { mechanism, module };
}

function jaasEntries(variables: Environment, machine: ContainerMachine): ReadonlyMap<string, readonly string[]> {
  const path = /-Djava\.security\.auth\.login\.config==?["']?([^\s"']+)/.exec(variables['KAFKA_OPTS'] ?? '')?.[1];
  if (path === undefined) return new Map();
  const text = machine.readFile(path);
  if (text === undefined) throw new CommandFailure(2, `KAFKA_OPTS names the JAAS file ${path}, which does not exist`);
  const parsed = parseJaasFile(text);
  if (!parsed.ok) throw new CommandFailure(2, `JAAS file ${path}: ${parsed.error.message}`);
  return parsed.value;
}

/** The names and passwords in Bitnami's variables, beginning with the brokers' own user. */
function bitnamiUsers(variables: Environment): readonly (readonly [string, string])[] {
  const sources = [
    ['KAFKA_INTER_BROKER_USER', 'KAFKA_INTER_BROKER_PASSWORD'],
    ['KAFKA_CLIENT_USERS', 'KAFKA_CLIENT_PASSWORDS'],
  ] as const;
  const users = sources.flatMap((pair) => {
    const [names = [], passwords = []] = pair.map((name) =>
      variables[name]?.split(/[,;]/).flatMap((each) => each.trim() || []),
    );
    if (names.length !== passwords.length) throw new CommandFailure(2, `${pair.join(' and ')} must have as many items`);
    return names.map((name, index) => [name, passwords[index] ?? ''] as const);
  });
  return [...new Map(users)];
}

function plainModuleOf(users: readonly (readonly [string, string])[]): readonly string[] {
  const [own] = users;
  if (own === undefined) return [];
  const options = [
    ['username', own[0]],
    ['password', own[1]],
    ...users.map(([name, password]) => [`user_${name}`, password]),
  ];
  return [
    `${PLAIN_MODULE} required ${options.map((pair) => pair.map((text) => JSON.stringify(text)).join('=')).join(' ')};`,
  ];
}
