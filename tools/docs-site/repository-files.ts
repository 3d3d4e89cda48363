// The files of this clone, as `readSite` reads them.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

/** @returns {import('./pages.ts').Files} */
export function repositoryFiles(root) {
  // The examples are projects with their own node_modules, not pages.
  const manual = globSync('docs/**/*.md', { cwd: root, exclude: ['docs/examples'] });
  return {
    manual: manual.map((path) => path.replaceAll(sep, '/')).sort(),
    exists: (path) => existsSync(join(root, path)),
    read: (path) => readFileSync(join(root, path), 'utf8'),
  };
}
