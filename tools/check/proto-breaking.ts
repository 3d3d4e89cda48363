// Fails when proto/ is incompatible with the last release, by the `breaking` rules of buf.yaml.
//   node tools/runtime/exec.mjs tools/check/proto-breaking.ts [DIRECTORY]    checks the buf workspace in DIRECTORY (default: this repository)
//   node tools/runtime/exec.mjs tools/check/proto-breaking.ts --update    makes the current proto/ the baseline; a step before a release
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { writeValidateProto } from '../generate/validate-proto.ts';

const root = join(import.meta.dirname, '..', '..');
const buf = join(root, 'node_modules', '@bufbuild', 'buf', 'bin', 'buf');
/** A buf image of proto/ at the last release, without comments. */
const baseline = join(root, 'proto', 'baseline.binpb');

const { values, positionals } = parseArgs({ options: { update: { type: 'boolean' } }, allowPositionals: true });
const args = values.update
  ? ['build', '--path', 'proto/milena', '--exclude-source-info', '--output', baseline]
  : ['breaking', '--against', baseline];
const directory = positionals[0] ?? root;
writeValidateProto(directory);
const { status, error } = spawnSync(process.execPath, [buf, ...args], {
  cwd: directory,
  stdio: 'inherit',
});
if (error) throw error;
process.exitCode = status ?? 1;
