// The simulation as one CommonJS file: bundled code runs several times faster than what a test runner loads.
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type BuildOptions } from 'esbuild';

/** Bundles libs/harness/simulation into `outfile`, which is returned; `changes` are options of esbuild. */
export async function bundleSimulation(outfile: string, changes: BuildOptions = {}) {
  await build({
    absWorkingDir: join(dirname(fileURLToPath(import.meta.url)), '..', '..'),
    entryPoints: ['libs/harness/simulation/src/index.ts'],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'cjs',
    conditions: ['@milena/source'],
    external: ['@grpc/grpc-js', 'pino', '@node-rs/crc32', '@opentelemetry/api'],
    sourcemap: true,
    sourcesContent: false,
    logLevel: 'warning',
    ...changes,
  });
  return outfile;
}
