import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

interface Manifest {
  dependencies?: Record<string, string>;
  optionalDependencies?: Record<string, string>;
  peerDependencies?: Record<string, string>;
  peerDependenciesMeta?: Record<string, { optional?: boolean }>;
}

/**
 * Finds installed packages and everything that they need at run time, by Node's lookup rules. Optional dependencies
 * that are not installed, such as the binaries of other platforms, and type declarations are left out. Throws if a
 * required package is not installed.
 * @param root The directory that contains node_modules.
 * @returns Sorted directories relative to `root`, such as `node_modules/a/node_modules/b`.
 */
export function packageClosure(root: string, names: string[]): string[] {
  const found = new Set<string>();
  const locate = (name: string, from: string): string | undefined => {
    const directory = join(from, 'node_modules', name);
    if (existsSync(join(root, directory, 'package.json'))) return directory;
    return from === '.' ? undefined : locate(name, dirname(from));
  };
  const visit = (name: string, from: string, isOptional: boolean) => {
    if (name.startsWith('@types/')) return;
    const directory = locate(name, from);
    if (directory === undefined && !isOptional) throw new Error(`package ${name}, needed in ${from}, is not installed`);
    if (directory === undefined || found.has(directory)) return;
    found.add(directory);
    const manifest: Manifest = JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8'));
    const { dependencies, optionalDependencies = {}, peerDependencies = {}, peerDependenciesMeta = {} } = manifest;
    const peers = Object.keys(peerDependencies).filter((peer) => peerDependenciesMeta[peer]?.optional !== true);
    for (const each of [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers])
      visit(each, directory, each in optionalDependencies);
  };
  for (const name of names) visit(name, '.', false);
  return [...found].sort();
}
