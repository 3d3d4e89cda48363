// The steps of .github/workflows/release.yml; RELEASING.md describes the process. Every command first checks that TAG matches
// the version in package.json and that CHANGELOG.md has a section for that version.
//   github-release.ts check TAG     only checks, and prints the release notes
//   github-release.ts build TAG     writes the archives, milena-kafka's tarball and wheel, the SBOMs and SHA256SUMS to dist/release;
//                                    needs the dependencies, so run it through tools/runtime/exec.mjs
//   github-release.ts publish TAG   creates the GitHub release from dist/release; needs `gh` and GH_TOKEN
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..', '..');
const directory = join(root, 'dist', 'release');
const { version }: { version: string } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

function fail(message: string): never {
  console.error(`release: ${message}`);
  process.exit(1);
}

/** Runs a program in the repository and returns its standard output. Throws when it fails. */
function run(program: string, ...args: string[]) {
  return execFileSync(program, args, { cwd: root, encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 });
}

/** The section of CHANGELOG.md for this version, without its heading. */
function releaseNotes() {
  const sections = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').split(/^## /m);
  const notes = sections
    .find((section) => section.startsWith(`[${version}] - `))
    ?.replace(/^.*/, '')
    .trim();
  return notes || fail(`CHANGELOG.md has no entries under "## [${version}] - YYYY-MM-DD"`);
}

function build() {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  run(process.execPath, 'tools/package/package.ts');
  run('npm', 'pack', './dist/milena-kafka', '--pack-destination', directory, '--loglevel=warn');
  run(process.execPath, 'tools/package/python-wheel.ts', directory);
  writeFileSync(join(directory, `milena-${version}.cdx.json`), run(process.execPath, 'tools/check/sbom.ts'));
  // Last, because its SHA256SUMS covers all files in the directory.
  process.stdout.write(run(process.execPath, 'tools/release/release.ts'));
}

function publish(notes: string) {
  const files = readdirSync(directory).map((name) => join(directory, name));
  const flags = ['--verify-tag', `--title=Milena ${version}`, `--notes=${notes}`];
  if (version.includes('-')) flags.push('--prerelease');
  process.stdout.write(run('gh', 'release', 'create', `v${version}`, ...flags, ...files));
}

const [command = '', tag] = process.argv.slice(2);
const action = new Map([
  ['check', console.log],
  ['build', build],
  ['publish', publish],
]).get(command);
if (action === undefined || tag === undefined) fail('usage: github-release.ts check|build|publish TAG');
if (tag !== `v${version}`) fail(`tag ${tag} does not match version ${version} in package.json`);
action(releaseNotes());
