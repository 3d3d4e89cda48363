// Bundles the web console (apps/console) and the manual that it shows into static files.
import { build } from 'esbuild';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, join, parse } from 'node:path';
import { root } from '../runtime/bootstrap.mjs';
import { manualFiles } from './bundle-inputs.ts';

const SOURCES = 'apps/console/src';

/**
 * Returns `index.html` and the files below `assets/`, by path. The name of an asset contains the hash of its contents.
 * Every page is a chunk of its own, which the browser loads on the first visit.
 */
export async function buildConsole() {
  const manual = manualFiles().map((source) => {
    const contents = readFileSync(join(root, source));
    const { name, ext } = parse(source);
    return { source, contents, asset: `assets/${name}-${hash('sha1', contents).slice(0, 8)}${ext}` };
  });
  const manualAssets = Object.fromEntries(manual.map(({ source, asset }) => [source.slice('docs/'.length), asset]));
  const { metafile, outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [`${SOURCES}/main.tsx`, `${SOURCES}/icon.svg`],
    outdir: 'assets',
    entryNames: '[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    target: ['chrome123', 'firefox124', 'safari17.5'],
    jsx: 'automatic',
    conditions: ['@milena/source'],
    loader: { '.svg': 'copy' },
    define: { MANUAL_ASSETS: JSON.stringify(JSON.stringify(manualAssets)) },
    minify: true,
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  // esbuild also writes a stylesheet for each page, but the main stylesheet contains them all.
  const used = outputFiles.filter(({ path }) => !/-page-\w+\.css$/.test(path));
  const files: Map<string, string | Uint8Array> = new Map(
    used.map(({ path, contents }) => [`assets/${basename(path)}`, contents]),
  );
  for (const { source, contents, asset } of manual) {
    files.set(asset, contents);
    metafile.inputs[source] = { bytes: contents.length, imports: [] };
  }
  const assetOf = (name: string, extension: string) =>
    [...files.keys()].find((path) => new RegExp(`/${name}-\\w+\\.${extension}$`).test(path));
  const page = readFileSync(join(root, SOURCES, 'index.html'), 'utf8');
  files.set(
    'index.html',
    page.replace(/assets\/(\w+)\.(\w+)/g, (reference, name, extension) => assetOf(name, extension) ?? reference),
  );
  return { files, metafile };
}
