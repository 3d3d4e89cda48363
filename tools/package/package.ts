// `npm run package`: makes the npm package milena-kafka in dist/milena-kafka, or in the directory that is named. It publishes nothing.
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build, transform, type Plugin } from 'esbuild';
import typescript from 'typescript';
import { root } from '../runtime/bootstrap.mjs';
import { writeLicenseFiles } from '../build/license-files.ts';
import { buildWorker, workersOf } from '../build/workers.ts';
import { repositoryField } from './repository-field.ts';

const app = join(root, 'apps', 'milena-kafka');
const [, , elsewhere] = process.argv;
const directory = elsewhere ?? join(root, 'dist', 'milena-kafka');
/** The modules that the public type declarations refer to. */
const declared = ['index', 'start-kafka', 'use-kafka', 'api/faults', 'api/kafka', 'api/options', 'api/protocol-names'];
const read = (...path: string[]) => readFileSync(join(...path), 'utf8');

function write(name: string, text: string) {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), text);
}

/** Marks Milena's modules as free of side effects, so that unused ones and their imports are left out. */
const withoutSideEffects: Plugin = {
  name: 'without-side-effects',
  setup({ onResolve, resolve }) {
    onResolve({ filter: /./ }, async ({ path, importer, pluginData, kind, resolveDir }) => {
      if (pluginData === 'again' || !importer.startsWith(join(root, 'libs'))) return undefined;
      return { ...(await resolve(path, { importer, kind, resolveDir, pluginData: 'again' })), sideEffects: false };
    });
  },
};

/** The services load node-forge from node_modules. The package bundles the part of it that writes certificates. */
const withBundledForge: Plugin = {
  name: 'with-bundled-forge',
  setup({ onLoad }) {
    const parts = ['x509', 'sha1', 'sha256', 'forge'].map((name) => `require('node-forge/lib/${name}')`);
    onLoad({ filter: /load-forge\.ts$/ }, () => ({ contents: `export const loadForge = () => (${parts.join()});` }));
  },
};

/** For the bundles that consist mostly of third-party code. Names stay, for stack traces. */
const compact = async (text: string) =>
  (await transform(text, { target: 'node20', minifySyntax: true, minifyWhitespace: true, lineLimit: 200 })).code;

if (elsewhere === undefined) rmSync(directory, { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: {
    index: `${app}/src/index.ts`,
    main: `${app}/src/main.ts`,
    server: `${app}/src/server/main.ts`,
    'schema-registry': `${app}/src/schema-registry/main.ts`,
    tls: `${app}/src/security/tls-main.ts`,
  },
  outdir: directory,
  bundle: true,
  platform: 'node',
  target: 'node20',
  conditions: ['@milena/source'],
  alias: { '@node-rs/crc32': './libs/adapter/platform-node/src/portable/crc32c.ts' },
  plugins: [withoutSideEffects, withBundledForge],
  // Names and line breaks stay, so that a stack trace remains readable.
  minifySyntax: true,
  metafile: true,
  logLevel: 'warning',
});
write('main.js', `#!/usr/bin/env node\n${await compact(read(directory, 'main.js'))}`);
write('tls.js', await compact(read(directory, 'tls.js')));
for (const name of declared)
  write(`${name}.d.ts`, typescript.transpileDeclaration(read(app, 'src', `${name}.ts`), {}).outputText);
cpSync(join(app, 'published'), directory, { recursive: true, filter: (path) => !path.endsWith('manifest.json') });
const { version } = JSON.parse(read(root, 'package.json'));
const manifest = JSON.parse(read(app, 'published', 'manifest.json'));
write('package.json', JSON.stringify({ version, ...manifest, ...repositoryField(process.env) }, null, 2));
const metafiles = [metafile];
for (const file of workersOf(metafile)) {
  const worker = await buildWorker(file);
  write(file, await compact(worker.text));
  metafiles.push(worker.metafile);
}
writeLicenseFiles(directory, metafiles);
console.log(`milena-kafka ${version} is in ${directory}`);
