// Modules of ours as they are now, without a build.
import { build, type Plugin } from 'esbuild';
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { externalPackages } from '../build/external-packages.ts';

export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/**
 * Returns the exports of a TypeScript module, given its path in the repository and optional esbuild plugins. `Module` is
 * the type of an `import type * as` of the same module.
 */
export async function loadSource<Module>(path: string, plugins: Plugin[] = []): Promise<Module> {
  // Several processes, or several modules of one, may load the same at once.
  const outfile = join(root, 'dist', 'generate', `${randomUUID()}-${path.replaceAll('/', '-')}.cjs`);
  await build({
    entryPoints: [join(root, path)],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    conditions: ['@milena/source'],
    // The `main` of jsonc-parser is a UMD module, whose imports esbuild cannot follow.
    alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
    external: externalPackages,
    plugins,
    logLevel: 'warning',
  });
  const exported: Module = createRequire(import.meta.url)(outfile);
  rmSync(outfile);
  return exported;
}
