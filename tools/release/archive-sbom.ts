import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../runtime/bootstrap.mjs';
import { version } from './archives.ts';

function component(directory: string) {
  const { name, version, license }: Record<'name' | 'version' | 'license', string> = JSON.parse(
    readFileSync(join(root, directory, 'package.json'), 'utf8'),
  );
  return {
    type: 'library',
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    ...(typeof license === 'string' && { licenses: [{ expression: license }] }),
  };
}

/**
 * The software bill of materials of one archive, as CycloneDX 1.5 JSON. It has no timestamp and no serial number, so
 * that the archive is reproducible.
 * @param packages Directories, relative to the repository, of the packages that are bundled or copied.
 */
export function archiveSbom(service: string, packages: string[]) {
  const { node } = process.versions;
  const libraries = new Map(packages.map(component).map((each) => [each.purl, each]));
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: {
      component: { type: 'application', name: `milena-${service}`, version, licenses: [{ expression: 'Apache-2.0' }] },
    },
    components: [
      {
        type: 'platform',
        name: 'node',
        version: node,
        purl: `pkg:generic/node@${node}`,
        cpe: `cpe:2.3:a:nodejs:node.js:${node}:*:*:*:*:*:*:*`,
        licenses: [{ expression: 'MIT' }],
      },
      ...[...libraries.keys()].sort().map((purl) => libraries.get(purl)),
    ],
  };
  return `${JSON.stringify(sbom, null, 2)}\n`;
}
