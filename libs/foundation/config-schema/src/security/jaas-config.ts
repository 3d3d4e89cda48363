import { failure, invariant, success, type Result } from '@milena/model';

export interface JaasLoginModule {
  /** The class name, as written. */
  readonly name: string;
  /** The options by name. The last one of a name applies. */
  readonly options: ReadonlyMap<string, string>;
}

interface Token {
  /** Index of the token's first character. */
  readonly at: number;
  /** The value of a word or a quoted string; undefined for any other character. */
  readonly text?: string;
  /** The character, if the token is neither a word nor a quoted string. */
  readonly symbol?: string;
}

/**
 * The tokens of Java's StreamTokenizer as Kafka's JaasConfig sets it up. A single slash starts a line comment too (which
 * includes the next character, even a line break), a line break ends a quoted string, and a word cannot start with a digit, a dot or a hyphen.
 */
const TOKEN = new RegExp(
  [
    String.raw`(?<skipped>[\0- ]+|/\*[^]*?(?:\*/|$)|/[^]?[^\n\r]*)`,
    String.raw`(?<word>[A-Za-z_$\xa0-\uffff][\w.$\xa0-\uffff-]*)`,
    String.raw`(?<quote>["'])(?<quoted>(?:\\[^]|(?!\k<quote>)[^\\\n\r])*)\k<quote>?`,
    '[^]',
  ].join('|'),
  'g',
);
const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
const CONTROL_FLAGS = ['REQUIRED', 'REQUISITE', 'SUFFICIENT', 'OPTIONAL'];
const USER_PREFIX = 'user_';

/**
 * Parses `sasl.jaas.config` as Kafka does: `<login module> <control flag> <name>=<value> ...;`, with exactly one login
 * module. The INVALID_CONFIG message gives a position and never quotes the text, which holds passwords.
 */
export function parseJaasConfig(text: string): Result<JaasLoginModule> {
  const tokens = tokenize(text);
  const expected = (what: string, index: number) =>
    failure(
      'INVALID_CONFIG',
      `is not valid JAAS syntax: expected ${what} at character ${(tokens[index]?.at ?? text.length) + 1}`,
    );
  const name = tokens[0]?.text;
  if (name === undefined) return expected('the class name of a login module', 0);
  if (!CONTROL_FLAGS.includes(tokens[1]?.text?.toUpperCase() ?? ''))
    return expected('the control flag required, requisite, sufficient or optional', 1);
  const options = new Map<string, string>();
  let index = 2;
  for (; tokens[index]?.symbol !== ';'; index += 3) {
    const option = tokens[index]?.text;
    const value = tokens[index + 2]?.text;
    if (option === undefined) return expected('an option name or a semicolon', index);
    if (tokens[index + 1]?.symbol !== '=') return expected('an equals sign', index + 1);
    if (value === undefined) return expected('a word or a quoted value', index + 2);
    options.set(option, value);
  }
  if (index + 1 < tokens.length) return expected('exactly one login module, but found more text', index + 1);
  return success({ name, options });
}

/**
 * Splits a JAAS configuration file, `Name { <login module>; ... }; ...`, into the texts of the login modules of each
 * entry, which are valid values of `sasl.jaas.config`. The INVALID_CONFIG message never quotes a password.
 */
export function parseJaasFile(text: string): Result<ReadonlyMap<string, readonly string[]>> {
  const tokens = tokenize(text);
  const entries = new Map<string, readonly string[]>();
  for (let index = 0; index < tokens.length;) {
    const name = tokens[index]?.text;
    const end = tokens.findIndex(({ symbol }, at) => at > index && symbol === '}');
    if (name === undefined || tokens[index + 1]?.symbol !== '{' || tokens[end + 1]?.symbol !== ';')
      return failure('INVALID_CONFIG', `expected Name { ... }; at character ${(tokens[index]?.at ?? 0) + 1}`);
    const modules: string[] = [];
    for (index += 2; index < end;) {
      const last = tokens.findIndex(({ symbol }, at) => at >= index && (symbol === ';' || at === end));
      const module = text.slice(tokens[index]?.at, (tokens[last]?.at ?? 0) + 1);
      const parsed = parseJaasConfig(module);
      if (!parsed.ok) return failure('INVALID_CONFIG', `a login module of ${name} ${parsed.error.message}`);
      modules.push(module);
      index = last + 1;
    }
    entries.set(name, modules);
    index = end + 2;
  }
  return success(entries);
}

/** The login module of a `sasl.jaas.config` that `parseValue` has accepted; undefined if the key is empty or not set. */
export function jaasLoginModule(text: string | undefined): JaasLoginModule | undefined {
  if (!text) return undefined;
  const parsed = parseJaasConfig(text);
  invariant(parsed.ok, 'sasl.jaas.config must be validated before it is read');
  return parsed.value;
}

/** The passwords of the `user_NAME` options of a validated `sasl.jaas.config`, by user name. An empty password is left out. */
export function jaasUsers(text: string | undefined): ReadonlyMap<string, string> {
  const options = [...(jaasLoginModule(text)?.options ?? [])];
  const users = options.filter(([option, password]) => option.startsWith(USER_PREFIX) && password !== '');
  return new Map(users.map(([option, password]) => [option.slice(USER_PREFIX.length), password]));
}

/** The `ssl.*` options of a validated `sasl.jaas.config`, with which OAUTHBEARER connects to the JWKS endpoint. */
export function jaasSslOptions(text: string | undefined): ReadonlyMap<string, string> {
  return new Map([...(jaasLoginModule(text)?.options ?? [])].filter(([option]) => option.startsWith('ssl.')));
}

function tokenize(text: string): readonly Token[] {
  return [...text.matchAll(TOKEN)].flatMap(({ 0: symbol, index: at, groups = {} }): Token[] => {
    const { skipped, word, quoted } = groups;
    if (skipped !== undefined) return [];
    if (word !== undefined) return [{ at, text: word }];
    return [quoted === undefined ? { at, symbol } : { at, text: unescaped(quoted) }];
  });
}

function unescaped(quoted: string): string {
  return quoted.replace(/\\(?:([0-3][0-7]{2}|[0-7]{1,2})|([^]))/g, (_, octal: string | undefined, other: string) =>
    octal === undefined ? (ESCAPES[other] ?? other) : String.fromCharCode(parseInt(octal, 8)),
  );
}
