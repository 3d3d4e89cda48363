// docs/reference/licences.md from the lock file. Throws on a package that nobody has decided on.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './load-source.ts';

export const licencesPage = join(root, 'docs', 'reference', 'licences.md');

interface LockedPackage {
  license: string;
  dev?: boolean;
  link?: boolean;
  hasInstallScript?: boolean;
}

const accepted = [
  'MIT',
  'ISC',
  '0BSD',
  'Unlicense',
  'Apache-2.0',
  'BSD-3-Clause',
  '(Apache-2.0 AND BSD-3-Clause)',
  '(BSD-3-Clause OR GPL-2.0)',
];
/** They work although their install script is not run. */
const withNeedlessScript = ['esbuild', 'koffi', 'protobufjs'];

export function renderLicencesPage() {
  const { packages }: { packages: Record<string, LockedPackage> } = JSON.parse(
    readFileSync(join(root, 'package-lock.json'), 'utf8'),
  );
  const running = Object.entries(packages)
    .filter(([path, { dev, link }]) => path.includes('node_modules/') && !dev && !link)
    .map(([path, locked]) => ({ ...locked, name: path.split('node_modules/').at(-1) ?? path }));
  for (const { name, license, hasInstallScript } of running) {
    if (!accepted.includes(license)) throw new Error(`${name} has the licence ${license}`);
    if (hasInstallScript && !withNeedlessScript.includes(name)) throw new Error(`${name} has an install script`);
  }
  const sections = [...Map.groupBy(running, ({ license }) => license)].map(
    ([license, some]) => `## ${license}\n\n${[...new Set(some.map(({ name }) => `\`${name}\``))].join(', ')}\n`,
  );
  return [
    '# Licences\n\nOf the packages that Milena is built and runs with; written by `npm run generate`.\n',
    ...sections,
  ].join('\n');
}
