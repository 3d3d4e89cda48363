// The files of this clone, as `readSite` reads them.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { Files } from './pages.ts';

export function repositoryFiles(root: string): Files {
  // The examples are projects with their own node_modules, not pages.
  const manual = globSync('docs/**/*.md', { cwd: root, exclude: ['docs/examples'] });
  return {
    manual: manual.map((path) => path.replaceAll(sep, '/')).sort(),
    exists: (path) => existsSync(join(root, path)),
    read: (path) => readFileSync(join(root, path), 'utf8'),
  };
}
