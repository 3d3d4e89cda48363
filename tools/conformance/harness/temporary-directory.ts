import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const created: string[] = [];

/**
 * Creates an empty directory in `parent` whose name starts with `name`, and removes it when this process exits. The
 * caller needs no `finally`; it removes the directory itself only to free the space sooner.
 */
export function temporaryDirectory(name: string, parent = tmpdir()): string {
  if (created.length === 0) process.once('exit', removeAll);
  const directory = mkdtempSync(join(parent, `${name}-`));
  created.push(directory);
  return directory;
}

function removeAll() {
  for (const directory of created) {
    try {
      rmSync(directory, { recursive: true, force: true });
    } catch {
      // A process that is still running may write there. The runner of a case kills it, and then removes the rest.
    }
  }
}
