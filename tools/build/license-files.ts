// Writes LICENSE and THIRD-PARTY-NOTICES.txt beside a bundle. esbuild drops most licence comments, and the licences of the
// bundled packages require their notices in every copy.
import { copyFileSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';
import { root } from '../runtime/bootstrap.mjs';

const INTRODUCTION = `Milena includes the third-party software below. The text of the Apache License 2.0 is in the file LICENSE.
Packages that are loaded from node_modules at run time are not listed; see their own directories.`;
/** Code generated from the protos of Google and gRPC. */
const GENERATED = 'libs/format/proto/src/gen/{google,grpc,health}/**/*.ts';

/** @param path relative to the repository */
const read = (...path: string[]) => readFileSync(join(root, ...path), 'utf8');

/** The distinct copyright comments of source files. */
function copyrightHeaders(files: string[]) {
  const headers = files.flatMap((file) => /^\/\/ Copyright.*\n(?:\/\/.*\n)*/m.exec(read(file))?.[0] ?? []);
  return [...new Set(headers)].sort().map((header) => header.replace(/^\/\/ ?/gm, ''));
}

/**
 * The notice of one package: its licence and NOTICE files, or else the headers of its bundled sources. Throws without any.
 */
function packageNotice(directory: string, bundledFiles: string[]) {
  const { name, version, license }: Record<string, unknown> = JSON.parse(read(directory, 'package.json'));
  const files = readdirSync(join(root, directory)).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
  const texts = files.length > 0 ? files.sort().map((file) => read(directory, file)) : copyrightHeaders(bundledFiles);
  if (texts.length === 0 && license === 'Unlicense') texts.push('Released into the public domain.');
  if (texts.length === 0) throw new Error(`failed to find the licence text of ${name} in ${directory}`);
  return [`${name} ${version}: ${license}`, ...texts];
}

/**
 * Writes Milena's licence and the notices of all third-party code in the bundles.
 * @param directory absolute path of the directory that holds the bundles
 * @param metafiles of builds whose working directory is the repository
 * @returns the directories of the bundled packages, relative to the repository
 */
export function writeLicenseFiles(directory: string, metafiles: Metafile[]): string[] {
  const outputs = metafiles.flatMap((metafile) => Object.values(metafile.outputs));
  const files = [...new Set(outputs.flatMap(({ inputs }) => Object.keys(inputs)))];
  const directoryOf = (file: string) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0];
  const packages = [...new Set(files.flatMap((file) => directoryOf(file) ?? []))].sort();
  const notices = [
    [INTRODUCTION],
    ...packages.map((each) =>
      packageNotice(
        each,
        files.filter((file) => directoryOf(file) === each),
      ),
    ),
    [
      'Code generated from the protos of Google and gRPC: Apache-2.0',
      ...copyrightHeaders(globSync(GENERATED, { cwd: root })),
    ],
  ];
  const text = notices.map((parts) => parts.map((part) => part.trimEnd()).join('\n\n')).join('\n\n---\n\n');
  writeFileSync(join(directory, 'THIRD-PARTY-NOTICES.txt'), `${text}\n`);
  copyFileSync(join(root, 'LICENSE'), join(directory, 'LICENSE'));
  return packages;
}
