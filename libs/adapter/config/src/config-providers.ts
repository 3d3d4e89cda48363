import { readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, sep } from 'node:path';
import type { ConfigEntry, ConfigProblem, ConfigVariable } from '@milena/config-schema';
import { failure, success, type Result } from '@milena/model';
import { decodeText, InvalidText } from '@milena/model/text';
import { compilePattern, patternProblem } from '@milena/patterns';
import { readProperties } from './properties-file';

/** The environment variables of a process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the value of a variable, or the reason why it has none. */
export type ConfigProvider = (variable: ConfigVariable) => Result<string>;

interface ProviderClass {
  /** The name of the only parameter, which restricts what the provider may read. */
  readonly parameter: string;
  readonly create: (parameter: string | undefined, environment: Environment) => Result<ConfigProvider>;
}

const PROVIDERS = 'config.providers';
const PACKAGE = 'org.apache.kafka.common.config.provider';
const FILE_BYTES_MAX = 2 ** 20;

const CLASSES: ReadonlyMap<string, ProviderClass> = new Map([
  [`${PACKAGE}.EnvVarConfigProvider`, { parameter: 'allowlist.pattern', create: envProvider }],
  [`${PACKAGE}.FileConfigProvider`, pathProviderClass(readProperty)],
  [`${PACKAGE}.DirectoryConfigProvider`, pathProviderClass(readDirectoryEntry)],
]);

/**
 * Creates the providers that `config.providers` lists, by name. A setting that belongs to none of them is added to
 * `problems`, because a misspelt `allowed.paths` would lift the restriction.
 */
export function configProviders(
  entries: readonly ConfigEntry[],
  environment: Environment,
  problems: ConfigProblem[],
): ReadonlyMap<string, ConfigProvider> {
  const settings = new Map(entries.map((entry) => [entry.key, entry]));
  const unused = new Map([...settings].filter(([key]) => key.startsWith(`${PROVIDERS}.`)));
  const names = (settings.get(PROVIDERS)?.text ?? '').split(',').map((name) => name.trim());
  const report = (key: string, message: string): void =>
    void problems.push({ origin: (settings.get(key) ?? settings.get(PROVIDERS))?.origin, key, message });
  const take = (key: string): string | undefined => (unused.delete(key) ? settings.get(key)?.text.trim() : undefined);
  const providers = new Map<string, ConfigProvider>();
  for (const name of new Set(names.filter((each) => each !== ''))) {
    const classKey = `${PROVIDERS}.${name}.class`;
    const providerClass = CLASSES.get(take(classKey) ?? '');
    if (providerClass === undefined) {
      report(classKey, `must be one of ${[...CLASSES.keys()].join(', ')}`);
      continue;
    }
    const parameterKey = `${PROVIDERS}.${name}.param.${providerClass.parameter}`;
    const created = providerClass.create(take(parameterKey), environment);
    if (created.ok) providers.set(name, created.value);
    else report(parameterKey, created.error.message);
  }
  for (const key of unused.keys()) report(key, `is not a setting of a provider in ${PROVIDERS}`);
  return providers;
}

function invalid(message: string): ReturnType<typeof failure> {
  return failure('INVALID_CONFIG', message);
}

/**
 * Kafka's EnvVarConfigProvider (KIP-887): resolves a variable to an environment variable whose name matches `pattern`.
 */
function envProvider(pattern: string | undefined, environment: Environment): Result<ConfigProvider> {
  const problem = patternProblem(pattern ?? '');
  if (problem !== undefined) return invalid(problem);
  const allowlist = compilePattern(pattern ?? '.*');
  return success(({ path, key }: ConfigVariable) => {
    if (path !== '') return invalid('the provider takes no path');
    if (!allowlist.matches(key)) return invalid('the name does not match allowlist.pattern');
    const value = Object.hasOwn(environment, key) ? environment[key] : undefined;
    return value === undefined ? invalid('no such environment variable') : success(value);
  });
}

type ReadFile = (path: string) => Result<string>;

/** A provider that reads files below `allowed.paths` (KIP-993). Symbolic links are resolved before the comparison. */
function pathProviderClass(read: (variable: ConfigVariable, readFile: ReadFile) => Result<string>): ProviderClass {
  const create = (text = ''): Result<ConfigProvider> => {
    const paths = text === '' ? [] : text.split(',').map((path) => path.trim());
    if (!paths.every((path) => isAbsolute(path))) return invalid('must be a list of absolute paths');
    const allowed = withFileErrors(() => success(paths.map((path) => realpathSync(path))));
    if (!allowed.ok) return allowed;
    const readFile: ReadFile = (path) => readAllowedFile(realpathSync(path), allowed.value);
    return success((variable: ConfigVariable) =>
      variable.path === '' ? invalid('the provider needs a path') : withFileErrors(() => read(variable, readFile)),
    );
  };
  return { parameter: 'allowed.paths', create };
}

function readProperty({ path, key }: ConfigVariable, readFile: ReadFile): Result<string> {
  const content = readFile(path);
  if (!content.ok) return content;
  const value = readProperties(path, content.value).findLast((entry) => entry.key === key)?.text;
  return value === undefined ? invalid('the file has no such key') : success(value);
}

function readDirectoryEntry({ path, key }: ConfigVariable, readFile: ReadFile): Result<string> {
  return key !== '' && basename(key) === key ? readFile(join(path, key)) : invalid('the key must be a file name');
}

function readAllowedFile(realPath: string, allowed: readonly string[]): Result<string> {
  const isAllowed = allowed.length === 0 || allowed.some((root) => join(realPath, sep).startsWith(join(root, sep)));
  if (!isAllowed) return invalid('the file is outside of allowed.paths');
  const stats = statSync(realPath);
  if (!stats.isFile()) return invalid('the path is not a regular file');
  if (stats.size > FILE_BYTES_MAX) return invalid(`the file is larger than ${FILE_BYTES_MAX} bytes`);
  return success(decodeText(readFileSync(realPath), realPath));
}

function withFileErrors<Value>(action: () => Result<Value>): Result<Value> {
  try {
    return action();
  } catch (error) {
    if (error instanceof InvalidText) return invalid(error.message);
    const { code, path = 'the path' } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    return invalid(`failed to read ${path} (${code})`);
  }
}
