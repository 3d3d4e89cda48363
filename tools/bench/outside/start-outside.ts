// Starts program.ts beside the cluster under measurement, bundled from our libs' sources.
import { spawn } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { build } from 'esbuild';
import { externalPackages } from '../../build/external-packages.ts';
import { root } from '../../conformance/harness/cluster.ts';
import { temporaryDirectory } from '../../conformance/harness/temporary-directory.ts';
import type { Commands } from './program.ts';

/** Our own libs go into the bundle, from source; packages stay outside. */
async function bundle() {
  mkdirSync(join(root, 'dist', 'bench'), { recursive: true });
  const outfile = join(root, 'dist', 'bench', 'outside.mjs');
  await build({
    entryPoints: [join(import.meta.dirname, 'program.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'esm',
    external: externalPackages,
    conditions: ['@milena/source'],
    logLevel: 'error',
  });
  return outfile;
}

/** Starts program.ts, which simulates the quorum's clients. `run` runs one of its commands. */
export async function startOutside(clusterId: string, controllers: string[], { observes = false } = {}) {
  const directory = temporaryDirectory('milena-outside');
  const program = await bundle();
  const args = ['--max-old-space-size=4096', program, clusterId, controllers.join(), ...(observes ? [directory] : [])];
  const child = spawn(process.execPath, args, { cwd: root, stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    async run<Name extends keyof Commands>(
      command: Name,
      rest: Commands[Name]['args'],
    ): Promise<Commands[Name]['result']> {
      child.stdin.write(`${JSON.stringify({ command, ...rest })}\n`);
      const { value, done } = await lines.next();
      if (done) throw new Error(`the process outside ended during ${command}`);
      return JSON.parse(value);
    },
    stop() {
      child.kill('SIGKILL');
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
