// Unpacks Debian packages. Installing one would need root, and could start a service.
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './process.ts';

/** Unpacks the packages, in the versions of the machine's release and without their dependencies, into a directory. */
export async function unpackDebianPackages(into: string, names: string[]) {
  const download = () => run('apt-get', ['download', ...names], { cwd: into, timeoutMs: 300_000 });
  await download().catch(async () => {
    await run('apt-get', ['update', '-qq'], { timeoutMs: 300_000 });
    await download();
  });
  for (const file of readdirSync(into).filter((each) => each.endsWith('.deb'))) {
    await run('dpkg-deb', ['--extract', file, '.'], { cwd: into, timeoutMs: 300_000 });
    rmSync(join(into, file));
  }
}
