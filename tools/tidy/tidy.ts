// Checks of the repository itself that ESLint cannot make. Prints every finding and exits 1 when there is one.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findCycles } from './cycles.ts';
import { brokenLinks } from './links.ts';
import { vocabularyFindings } from './vocabulary.ts';

interface Manifest {
  name: string;
  version: string;
  /** A path, or paths by condition. */
  exports?: Record<string, string | Record<string, string>>;
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
}

interface Tsconfig {
  compilerOptions: { outDir: string; tsBuildInfoFile: string };
  references: { path: string }[];
}

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const warningLines = 500;
const blobBytesMax = 1024 * 1024;
const drawers = new Set(['utils', 'util', 'common', 'shared', 'helpers', 'helper', 'types', 'misc']);
const unfinished = /\b(TODO|FIXME|XXX|HACK)\b|not implemented/i;

const tracked = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  cwd: root,
  encoding: 'utf8',
})
  .split('\n')
  .filter((path) => path !== '' && existsSync(join(root, path)));
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const readManifest = (path: string): Manifest => JSON.parse(read(path));
const readTsconfig = (directory: string): Tsconfig => JSON.parse(read(`${directory}/tsconfig.json`));
const findings: string[] = [];
const report = (path: string, message: string) => findings.push(`${path}: ${message}`);

const isGenerated = (path: string) => path.includes('/gen/');
/** Module names that a text imports, statically or not. */
function importsOf(text: string) {
  const statement =
    /^(?:import|export)\s(?:[^;'"]*?\sfrom\s+)?['"]([^'"]+)['"]|\b(?:import|require)\(\s*'([^']+)'\s*\)/gm;
  return [...text.matchAll(statement)].map((match) => match[1] ?? match[2] ?? '');
}
const sources = tracked.filter((path) => /\.(tsx?|mjs|cjs)$/.test(path) && !isGenerated(path));
const libSources = sources.filter((path) => /^(libs|apps)\/.*\.tsx?$/.test(path));
const packages = new Map(
  tracked
    .filter((path) => /^(libs\/[^/]+|apps)\/[^/]+\/package\.json$/.test(path))
    .map((path) => [dirname(path), readManifest(path)]),
);

function checkFiles() {
  for (const path of tracked) {
    const directories = dirname(path).split('/');
    for (const directory of directories)
      if (drawers.has(directory)) report(path, `directory named '${directory}' says nothing: name the concept`);
    if (statSync(join(root, path)).size > blobBytesMax && path !== 'package-lock.json')
      report(path, 'larger than 1 MiB');
  }
  for (const path of sources) {
    const text = read(path);
    const lines = text.split('\n').length;
    if (lines > warningLines) console.error(`${path}: warning: ${lines} lines; check that the file holds one concept`);
    if (path !== 'tools/tidy/tidy.ts' && unfinished.test(text))
      report(path, `unfinished: ${unfinished.exec(text)?.[0]}`);
  }
}

function checkLibDirectories() {
  for (const [directory, { exports }] of packages) {
    if (!existsSync(join(root, directory, 'README.md'))) report(directory, 'has no README.md');
    // A lib of generated code has a subpath export for each file instead.
    if (typeof exports?.['./*'] === 'string' && isGenerated(exports['./*'])) continue;
    const entry = directory.startsWith('libs/') ? 'src/index.ts' : 'src/main.ts';
    if (![entry, `${entry}x`].some((each) => isLibSource.has(`${directory}/${each}`)))
      report(directory, `has no ${entry}`);
  }
  for (const [directory] of packages) {
    const floor = `${dirname(directory)}/README.md`;
    if (directory.startsWith('libs/') && !read(floor).includes(`(${basename(directory)}/README.md)`))
      report(floor, `does not list ${basename(directory)}`);
  }
}

const directoryOf = new Map([...packages].map(([directory, { name }]) => [name, directory]));

/** Every import is declared in the workspace's package.json and tsconfig references. knip reports unused dependencies. */
function checkDependencies() {
  for (const [directory, manifest] of packages) {
    const used = new Set<string>();
    const inside = tracked.filter((path) => path.startsWith(`${directory}/`) && /\.tsx?$/.test(path));
    for (const name of inside.flatMap((path) => importsOf(read(path)))) {
      if (name.startsWith('.') || name.startsWith('node:')) continue;
      used.add(
        name
          .split('/')
          .slice(0, name.startsWith('@') ? 2 : 1)
          .join('/'),
      );
    }
    const declared = new Set(Object.keys(manifest.dependencies ?? {}));
    const references = new Set(readTsconfig(directory).references.map(({ path }) => normalize(join(directory, path))));
    for (const name of used) {
      if (name.startsWith('@milena/')) {
        const target = directoryOf.get(name);
        if (target === undefined) report(directory, `imports ${name}, which is not a lib`);
        else if (!references.has(target)) report(`${directory}/tsconfig.json`, `lacks a reference to ${target}`);
      }
      if (!declared.has(name) && !isTool(name)) report(`${directory}/package.json`, `does not declare ${name}`);
    }
    for (const target of references) {
      if (!used.has(packages.get(target)?.name ?? ''))
        report(`${directory}/tsconfig.json`, `references ${target} but never imports it`);
    }
  }
  const rootManifest = readManifest('package.json');
  const inWorkspaces = new Set([...packages.values()].flatMap(({ dependencies }) => Object.keys(dependencies ?? {})));
  for (const name of Object.keys(rootManifest.dependencies ?? {})) {
    if (!inWorkspaces.has(name) && !isTool(name)) report('package.json', `pins ${name}, which no workspace declares`);
  }
  for (const [name, version] of Object.entries({ ...rootManifest.dependencies, ...rootManifest.devDependencies })) {
    if (!/^(npm:.+@)?\d+\.\d+\.\d+$/.test(version)) report('package.json', `${name} is not pinned exactly`);
  }
}

/** A copied tsconfig.json that keeps its output paths overwrites the declarations of the lib that it was copied from. */
function checkOutputDirectories() {
  for (const directory of packages.keys()) {
    const { outDir, tsBuildInfoFile } = readTsconfig(directory).compilerOptions;
    const expected = `dist/types/${directory}`;
    if (join(directory, outDir) !== expected || dirname(join(directory, tsBuildInfoFile)) !== expected)
      report(`${directory}/tsconfig.json`, `must write its output to ${expected}`);
  }
}

/** What the build imports is among the root's dependencies, because `npm start` installs no devDependencies. */
const buildImports = sources.filter((path) => path.startsWith('tools/build/')).flatMap((path) => importsOf(read(path)));

/** Whether a package is a tool of the repository, which no workspace has to declare. */
function isTool(name: string) {
  return name in (readManifest('package.json').devDependencies ?? {}) || buildImports.includes(name);
}

/** File that a relative import in `path` names. */
function targetOf(path: string, name: string) {
  const target = normalize(join(dirname(path), name.replace(/\.js$/, '')));
  return [`${target}.ts`, `${target}.tsx`, `${target}/index.ts`].find((each) => isLibSource.has(each));
}
const isLibSource = new Set(libSources);
const relativeImports = new Map(
  libSources.map((path) => [
    path,
    importsOf(read(path))
      .filter((name) => name.startsWith('.'))
      .map((name) => targetOf(path, name))
      .filter((target) => target !== undefined),
  ]),
);

/** Rejects import cycles, including type-only ones. Break a cycle with an interface in the lower file. */
function checkCycles() {
  for (const cycle of findCycles(relativeImports))
    report(cycle[0] ?? '', `is part of an import cycle: ${cycle.join(' ')}`);
}

/** Rejects import cycles between the directories of a lib that has them in layers. The files beside them count as one directory. */
function checkDirectoryCycles(sourceRoot: string) {
  const edges = new Map<string, string[]>();
  for (const [path, targets] of relativeImports) {
    if (!path.startsWith(sourceRoot) || /\.spec\.ts$|\/testing\//.test(path)) continue;
    const directory = dirname(path);
    const others = targets.map((target) => dirname(target)).filter((other) => other !== directory);
    edges.set(directory, [...(edges.get(directory) ?? []), ...others]);
  }
  for (const cycle of findCycles(edges))
    report(cycle[0] ?? '', `is part of a cycle of directories: ${cycle.join(' ')}`);
}

/** Follows re-exports to the declarations that a file exports. `names` limits the result; without it, all are returned. */
function exportedDeclarations(path: string, names?: string[]): { path: string; name: string; textBefore: string }[] {
  const text = read(path);
  const isWanted = (name = '') => names?.includes(name) ?? true;
  const declaration =
    /^export (?:declare )?(?:abstract )?(?:async )?(?:function\*?|class|interface|type|const) (\w+)/gm;
  const own = [...text.matchAll(declaration)]
    // Overloads, and a type with the name of a constant, share the docstring of the first declaration.
    .filter((match, index, all) => isWanted(match[1]) && all.findIndex((each) => each[1] === match[1]) === index)
    .map((match) => ({ path, name: match[1] ?? '', textBefore: text.slice(0, match.index) }));
  const reexported = [...text.matchAll(/^export (?:type )?\{([^}]*)\} from '(\.[^']*)'/gm)].flatMap(
    ([, list = '', from = '']) => {
      const target = targetOf(path, from);
      const originals = [...list.matchAll(/(?:type )?(\w+)(?: as (\w+))?/g)]
        .filter(([, name, alias]) => isWanted(alias ?? name))
        .map(([, name = '']) => name);
      return target === undefined ? [] : exportedDeclarations(target, originals);
    },
  );
  return [...own, ...reexported];
}

/**
 * Every symbol that a lib's entry points or the `milena-kafka` package export has a docstring on the line above it. A
 * lib's `*Options` types are exempt: their fields hold the information.
 */
function checkDocstrings() {
  const entryPoints = [...packages].flatMap(([directory, { exports = {} }]) =>
    Object.values(exports).flatMap((entry) =>
      typeof entry === 'string' ? [] : join(directory, entry['@milena/source'] ?? ''),
    ),
  );
  for (const entryPoint of [...entryPoints, 'apps/milena-kafka/src/index.ts'].filter((each) => isLibSource.has(each))) {
    for (const { path, name, textBefore } of exportedDeclarations(entryPoint)) {
      const isExempt = /^[A-Z]\w*Options$/.test(name) && !entryPoint.startsWith('apps/milena-kafka/');
      if (!isExempt && !textBefore.endsWith('*/\n'))
        report(`${path}:${textBefore.split('\n').length}`, `${name} has no docstring, but ${entryPoint} exports it`);
    }
  }
}

function checkVocabulary() {
  for (const path of tracked)
    for (const { where, message } of vocabularyFindings(path, read(path))) report(where, message);
}

/** Every decision record is listed in the index. */
function checkDecisionIndex() {
  const decisions = read('docs/internals/decisions/README.md');
  for (const path of tracked) {
    if (/^docs\/internals\/decisions\/\d/.test(path) && !decisions.includes(`(${basename(path)})`))
      report('docs/internals/decisions/README.md', `does not list ${path}`);
  }
}

/** The root package.json has the release version; its copies agree with it, and workspace packages have none of their own. */
function checkVersion() {
  const { version } = readManifest('package.json');
  const constantFile = 'libs/foundation/model/src/version.ts';
  const chartFile = 'docker/helm/milena/Chart.yaml';
  const copies = {
    [constantFile]: /MILENA_VERSION = '(.*)'/.exec(read(constantFile))?.[1],
    'package-lock.json': readManifest('package-lock.json').version,
    [chartFile]: /^version: (.*)\nappVersion: \1$/m.exec(read(chartFile))?.[1],
  };
  for (const [path, copy] of Object.entries(copies))
    if (copy !== version) report(path, `has version ${copy}, but package.json has ${version}`);
  for (const [directory, manifest] of packages)
    if (manifest.version !== '0.0.0')
      report(`${directory}/package.json`, 'version must be 0.0.0; see docs/internals/preparing-a-release.md');
}

function checkLinks() {
  const files = { read, exists: (path: string) => existsSync(join(root, path)) };
  for (const path of tracked.filter((each) => each.endsWith('.md')))
    for (const link of brokenLinks(path, files)) report(path, `broken link ${link}`);
}

checkFiles();
checkLibDirectories();
checkDependencies();
checkOutputDirectories();
checkCycles();
checkDirectoryCycles('libs/server/replica-manager/src/');
checkDirectoryCycles('libs/engine/log-store/src/');
checkDocstrings();
checkVocabulary();
checkDecisionIndex();
checkLinks();
checkVersion();
for (const finding of findings) console.error(finding);
console.error(
  findings.length === 0 ? `tidy: ${tracked.length} files, nothing to report` : `tidy: ${findings.length} findings`,
);
process.exit(findings.length === 0 ? 0 : 1);
