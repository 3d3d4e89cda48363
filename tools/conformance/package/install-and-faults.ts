import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { npm, runTests, withPackage } from '../harness/package/install.ts';
import { codeBlocks, readPage } from '../harness/page-commands.ts';
import { olderNodes } from '../harness/prerequisites.ts';
import { expect, run as runCommand } from '../harness/process.ts';

export const title =
  'the packed milena-kafka installs and runs on three Node versions, with fault injection and the examples';
export const needs = ['olderNodes', 'kcat'];
export const tier = 'affected';
export const timeoutMs = 660_000;
export const covers = [
  'tools/package/',
  'tools/build/license-files.ts',
  'docs/examples/',
  'docs/reference/control-protocol.md',
  'tools/conformance/harness/package/',
];

/** About 0.7 MB of this is tiered storage, backup and mirror topics: the package cannot enable them, but imports them. */
const unpackedBytesMax = 6.7e6;
const examples = join(root, 'docs', 'examples');

/** The installed package has the licence, the third-party notices and the version of the repository. */
async function checkLicenseAndVersion(project: string) {
  const read = (...path: string[]) => readFileSync(join(...path), 'utf8');
  const installed = join(project, 'node_modules', 'milena-kafka');
  expect(read(installed, 'LICENSE') === read(root, 'LICENSE'), 'LICENSE differs from that of the repository');
  const notices = read(installed, 'THIRD-PARTY-NOTICES.txt');
  // One each of: a licence file (yaml), source headers (@bufbuild/protobuf), generated code.
  for (const holder of ['Eemeli Aro', 'Copyright 2008 Google Inc.', 'The gRPC Authors'])
    expect(notices.includes(holder), `THIRD-PARTY-NOTICES.txt lacks ${holder}`);
  const manifestIn = (directory: string): { version: string } => JSON.parse(read(directory, 'package.json'));
  const { version } = manifestIn(root);
  const { stdout } = await runCommand(join(project, 'node_modules', '.bin', 'milena-kafka'), ['--version']);
  expect(stdout === `${version}\n`, `milena-kafka --version prints ${stdout}`);
  expect(manifestIn(installed).version === version, `the package's version is not ${version}`);
}

/** The package has no tiered storage, so it must neither contain the AWS SDK nor try to load it. */
function checkWithoutAwsSdk(project: string) {
  const installed = join(project, 'node_modules', 'milena-kafka');
  for (const name of readdirSync(installed).filter((each) => /\.(js|json|txt)$/.test(each)))
    expect(!/@aws-sdk|@smithy/.test(readFileSync(join(installed, name), 'utf8')), `${name} refers to the AWS SDK`);
}

/** The control protocol behaves as its page says, and the page's example runs. */
async function checkControlProtocol(node: string, cwd: string, note: Note) {
  const page = 'reference/control-protocol.md';
  await runTests(node, 'control', { cwd, env: { PAGE: readPage(page) } }, note);
  const PATH = [dirname(node), join(cwd, 'node_modules', '.bin'), process.env.PATH].join(delimiter);
  const { stdout } = await runCommand('python3', ['-c', codeBlocks(page, 'python')[0]!], { cwd, env: { PATH } });
  expect(/^bootstrap.servers: \S+:\d+\nlog start offset: 1\n$/.test(stdout), `the example of ${page} says ${stdout}`);
}

/** Runs a test with the runner of an example, and with that runner's default timeout. */
async function checkDefaultTimeouts(example: string, project: string) {
  const cwd = join(example, 'defaults');
  cpSync(join(project, 'default-timeouts.js'), join(cwd, 'default-timeouts.test.js'));
  writeFileSync(join(cwd, 'package.json'), '{}');
  writeFileSync(join(cwd, 'vitest.config.mjs'), 'export default { test: { globals: true } };');
  const bin = join(example, 'node_modules', '.bin');
  const args = existsSync(join(bin, 'jest')) ? [join(bin, 'jest')] : [join(bin, 'vitest'), 'run'];
  await runCommand(process.execPath, args, { cwd });
}

export const run = (note: Note, { rounds = 20 }: CaseContext) =>
  withPackage(async ({ directory, project: cwd, tarball, unpackedSize, added, installMs }) => {
    note(`${added} package, ${(unpackedSize / 1e6).toFixed(1)} MB unpacked, installed in ${Math.round(installMs)} ms`);
    expect(added === 1 && unpackedSize <= unpackedBytesMax, 'the package is too large');
    await checkLicenseAndVersion(cwd);
    checkWithoutAwsSdk(cwd);
    const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules', '@types')];
    await runCommand('tsc', ['--strict', '--target', 'es2022', '--module', 'node16', ...types, 'example.ts'], { cwd });
    for (const node of [...olderNodes(), process.execPath]) {
      const { stdout } = await runCommand(node, ['example.js'], { cwd });
      expect(stdout === 'A paid\n', `the example says ${stdout}`);
      await checkControlProtocol(node, cwd, note);
      const passed = await Promise.all(
        ['handle', 'faults', 'registry', 'security', 'chaos'].map((file) => runTests(node, file, { cwd }, note)),
      );
      note(`${(await runCommand(node, ['-v'])).stdout.trim()}: the example, and ${passed.join(' + ')} tests`);
    }
    await runTests(process.execPath, 'process', { cwd, env: { STARTS: `${rounds}` } }, note);
    for (const name of readdirSync(examples)) {
      const example = join(directory, name);
      cpSync(join(examples, name), example, { recursive: true });
      await npm(example, 'install', '--save-dev', tarball);
      await npm(example, 'test');
      await checkDefaultTimeouts(example, cwd);
    }
  });
