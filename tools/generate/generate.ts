// Lints proto/ and generates libs/format/proto/src/gen from it, docs/reference/configuration.md from libs/foundation/config-schema, and the
// table of Kafka's APIs in docs/reference/protocol-coverage.md from those that libs/server/kafka-apis serves. docs/reference/licences.md is from the lock
// file, and milena-kafka gets the names of APIs and errors as types. `--check` writes nothing and fails when what is checked in is stale.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { updateDescriptorSet } from '../build/descriptor-set.mjs';
import { adminApiPage, renderAdminApiPage } from './admin-api.ts';
import { cliPage, renderCliPage } from './cli.ts';
import { configurationPage, renderConfigurationPage } from './configuration.ts';
import { renderDashboards } from './dashboards.ts';
import { licencesPage, renderLicencesPage } from './licences.ts';
import { packageNamesModule, renderPackageNames } from './package-names.ts';
import { renderCoveragePages } from './protocol-coverage.ts';
import { writeValidateProto } from './validate-proto.ts';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const buf = join(root, 'node_modules', '@bufbuild', 'buf', 'bin', 'buf');
const generated = join('libs', 'format', 'proto', 'src', 'gen');

function run(...args: string[]) {
  const { status, error } = spawnSync(process.execPath, [buf, ...args], { cwd: root, stdio: 'inherit' });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

/** Content of every file below a directory, by path relative to it. */
function contents(directory: string) {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return new Map(
    files.map((entry) => {
      const path = join(entry.parentPath, entry.name);
      return [path.slice(directory.length + 1), readFileSync(path, 'utf8')];
    }),
  );
}

function staleFiles(fresh: Map<string, string>, checkedIn: Map<string, string>) {
  const paths = new Set([...fresh.keys(), ...checkedIn.keys()]);
  return [...paths].filter((path) => fresh.get(path) !== checkedIn.get(path)).sort();
}

/** Generated pages by path, rendered by code that needs what is generated from the protos. */
async function renderPages() {
  return new Map([
    [adminApiPage, await renderAdminApiPage()],
    [cliPage, await renderCliPage()],
    [configurationPage, await renderConfigurationPage()],
    [licencesPage, renderLicencesPage()],
    [packageNamesModule, await renderPackageNames()],
    ...(await renderCoveragePages()),
    ...renderDashboards(),
  ]);
}

const check = process.argv.includes('--check');
writeValidateProto(root);
run('lint');
run('format', ...(check ? ['--diff', '--exit-code'] : ['--write']), '--path', 'proto/milena');
if (check) {
  const target = mkdtempSync(join(tmpdir(), 'milena-generate-'));
  try {
    run('generate', '--output', target);
    const stale = staleFiles(contents(join(target, generated)), contents(join(root, generated))).map((path) =>
      join(generated, path),
    );
    for (const [path, text] of await renderPages())
      if (!existsSync(path) || readFileSync(path, 'utf8') !== text) stale.push(relative(root, path));
    for (const path of stale) console.error(`stale: ${path}`);
    if (stale.length > 0) console.error('run `npm run generate` and commit the result');
    process.exitCode = stale.length > 0 ? 1 : 0;
  } finally {
    rmSync(target, { recursive: true, force: true });
  }
} else {
  run('generate');
  await updateDescriptorSet();
  for (const [path, text] of await renderPages()) writeFileSync(path, text);
}
