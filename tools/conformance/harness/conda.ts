// Installs programs from conda-forge.
import { run } from './process.ts';

async function findConda() {
  for (const program of ['micromamba', 'conda'])
    if (await run(program, ['--version']).catch(() => undefined)) return program;
  throw new Error('neither micromamba nor conda is installed');
}

/** Installs `packages` (`NAME=VERSION`) into the new directory `prefix`. Their programs are then in `prefix/bin`. */
export async function installCondaPackages(prefix: string, packages: string[]) {
  const create = ['create', '-y', '-q', '-p', prefix, '--override-channels', '-c', 'conda-forge', ...packages];
  await run(await findConda(), create, { timeoutMs: 900_000 });
}
