// Lays out the directory of one release archive:
//   bin/<command>                   the launcher
//   config/<service>.properties     the sample configuration
//   lib/<app>/, lib/node_modules/   the bundles, and the packages that they load at run time
//   lib/<app>/console/              the web console, in the apps that contain an admin gateway
//   lib/milena/systemd/             the units and the install script, for `milena cluster init`
//   runtime/                        Node and its licence
//   LICENSE, THIRD-PARTY-NOTICES.txt, sbom.cdx.json
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { externalPackages } from '../build/external-packages.ts';
import { root } from '../runtime/bootstrap.mjs';
import { archiveSbom } from './archive-sbom.ts';
import type { Archive } from './archives.ts';
import { launcher } from './launcher.ts';
import { packageClosure } from './package-closure.ts';

const LICENCE_FILE = /^(licen[cs]e|copying|notice)/i;
/** Paths in a package that Node never loads. Nested packages are copied on their own, if they are needed. */
const NOT_LOADED = new RegExp(
  [
    String.raw`\.([cm]?ts|map|md|bare|cc)$`,
    '^(node_modules|tests?|docs|examples?|benchmarks?|\\.github)$',
    `^prebuilds/(?!linux-${process.arch}(/|$))`,
  ].join('|'),
);

const bundleOf = (app: string) => join(root, 'dist', 'apps', app);

/**
 * The unbundled packages that an app passes to `require`, `import` or a `createRequire` function. The bundle's text is
 * searched, because esbuild does not report the last kind.
 */
function loadedPackages(app: string) {
  const scripts = readdirSync(bundleOf(app)).filter((file) => file.endsWith('.js'));
  const text = scripts.map((file) => readFileSync(join(bundleOf(app), file), 'utf8')).join('\n');
  return externalPackages.filter((name) => new RegExp(`\\("${name}(/[^"]*)?"\\)`).test(text));
}

/**
 * Writes the content of an archive, from bundles that are up to date. The runtime is the Node that runs this function.
 * @param directory A directory that does not exist yet.
 */
export function stageArchive({ service, command, apps, unused }: Archive, directory: string) {
  mkdirSync(join(directory, 'bin'), { recursive: true });
  writeFileSync(join(directory, 'bin', command), launcher(apps[0]), { mode: 0o755 });
  cpSync(
    join(import.meta.dirname, 'config', `${service}.properties`),
    join(directory, 'config', `${service}.properties`),
  );
  cpSync(process.execPath, join(directory, 'runtime', 'bin', 'node'));
  cpSync(join(dirname(process.execPath), '..', 'LICENSE'), join(directory, 'runtime', 'LICENSE'));
  for (const file of ['LICENSE', 'THIRD-PARTY-NOTICES.txt'])
    cpSync(join(bundleOf(apps[0]), file), join(directory, file));
  for (const app of apps) {
    const files = readdirSync(bundleOf(app)).filter((file) => /\.(js|map|txt)$|^(console|systemd)$/.test(file));
    for (const file of files) cpSync(join(bundleOf(app), file), join(directory, 'lib', app, file), { recursive: true });
  }
  // Without this file, a package.json with "type": "module" above the unpacked archive would apply to the bundles.
  writeFileSync(join(directory, 'lib', 'package.json'), '{ "type": "commonjs" }\n');
  const loaded = apps.flatMap(loadedPackages).filter((name) => !unused.includes(name));
  const copied = packageClosure(root, loaded);
  for (const each of copied) {
    const source = join(root, each);
    const filter = (path: string) => LICENCE_FILE.test(basename(path)) || !NOT_LOADED.test(relative(source, path));
    cpSync(source, join(directory, 'lib', each), { recursive: true, filter });
  }
  const bundled = apps.flatMap((app): string[] => JSON.parse(readFileSync(join(bundleOf(app), '.packages'), 'utf8')));
  writeFileSync(join(directory, 'sbom.cdx.json'), archiveSbom(service, [...bundled, ...copied]));
}
