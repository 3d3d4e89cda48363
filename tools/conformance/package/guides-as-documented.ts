import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { CONFLUENT_CLIENT } from '../harness/confluent-binding.ts';
import { readPage, readSteps } from '../harness/page-commands.ts';
import { confluentBindingDirectory } from '../harness/prerequisites.ts';
import { expect, run as runCommand, until, withDetails } from '../harness/process.ts';
import { reservePort } from '../harness/properties.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title = 'from an empty directory, the TypeScript guides type-check, run, and print what their pages show';
export const needs = ['confluentBinding'];
export const tier = 'affected';
export const timeoutMs = 600_000;
export const covers = ['tools/package/'];

const SET_UP = 'set-up.md';
/** Marks a command that the reader leaves running. */
const KEEPS_RUNNING = / # Ctrl-C stops it\n$/;
const STEP_TIMEOUT_MS = 300_000;
const env = {
  PATH: `${dirname(process.execPath)}${delimiter}${process.env.PATH}`,
  npm_config_ignore_scripts: 'true',
  npm_config_audit: 'false',
  no_proxy: '127.0.0.1',
};

/** Returns the files of a page. The text before each must end with its name, so that no code goes untested. */
function readFiles(page: string) {
  const blocks = readPage(page).matchAll(/(?:`([\w.-]+)`:)?\n\n```(?!sh\n|text\n)\w+\n(.*?)^```$/gms);
  return [...blocks].map(([, name, text]) => {
    expect(name !== undefined, `${page} does not name the file of this code:\n${text}`);
    return { name, text: text! };
  });
}

/** Does what the client's install script would do, with the library that the prerequisite has compiled. */
function addNativeLibrary(cwd: string) {
  const [from, to] = [confluentBindingDirectory(), cwd].map((each) => join(each, 'node_modules', CONFLUENT_CLIENT));
  const [built, installed] = [from, to].map((each): { version: string } =>
    JSON.parse(readFileSync(join(each!, 'package.json'), 'utf8')),
  );
  expect(built!.version === installed!.version, `update harness/confluent-binding.ts to ${installed!.version}`);
  const library = join('build', 'Release', 'confluent-kafka-javascript.node');
  cpSync(join(from!, library), join(to!, library));
}

/** Runs commands to their end. `expected` is the report of the passed tests, without their durations. */
async function runStep(cwd: string, commands: string, expected: string | undefined) {
  const options = { cwd, env, timeoutMs: STEP_TIMEOUT_MS, anyExit: true };
  const { code, stdout, stderr } = await runCommand('bash', ['-ec', commands], options);
  const passed = [...stdout.matchAll(/^(✔ .*) \([\d.]+ms\)$/gm)].map(([, line]) => `${line}\n`).join('');
  expect(code === 0 && passed === (expected ?? ''), `${commands}exited with ${code} and printed:\n${stdout}${stderr}`);
  if (commands.includes('npm install')) addNativeLibrary(cwd);
}

/** Starts a command and waits for `expected` in its output. Returns a function that presses Ctrl-C and expects a clean exit. */
async function startStep(cwd: string, commands: string, expected: string | undefined = 'Kafka is ready') {
  const child = spawn('bash', ['-c', `exec ${commands}`], { cwd, env: { ...process.env, ...env }, detached: true });
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk));
  await until(`${commands}to print ${expected}`, 60_000, () => output.includes(expected)).catch((error: Error) => {
    throw withDetails(error, output);
  });
  return async () => {
    process.kill(-Number(child.pid), 'SIGINT');
    const [code, signal]: (number | string | null)[] = await closed;
    // npx runs its command in a shell, which the signal kills.
    const isClean = code === 0 || (commands.startsWith('npx ') && signal === 'SIGINT');
    expect(isClean, `${commands}exited with ${code ?? signal} after Ctrl-C:\n${output}`);
  };
}

/** Saves the files of a page in `cwd` and runs its commands. Returns the paths of the files. */
async function followPage(page: string, cwd: string) {
  const port = `${await reservePort()}`;
  const localize = (text: string) => text.replaceAll('9092', port).replaceAll('/path/to/milena', root);
  const files = readFiles(page);
  for (const { name, text } of files) writeFileSync(join(cwd, name), localize(text));
  const steps = readSteps(page);
  expect(
    steps.some(({ commands }) => commands.startsWith('npm test')),
    `${page} runs no tests`,
  );
  const running: (() => Promise<void>)[] = [];
  for (const { commands, expected } of steps) {
    if (KEEPS_RUNNING.test(commands)) running.push(await startStep(cwd, commands, expected));
    else await runStep(cwd, localize(commands), expected);
  }
  for (const stop of running.toReversed()) await stop();
  return files.map(({ name }) => join(cwd, name));
}

export async function run(note: Note) {
  const cwd = temporaryDirectory('milena-guides');
  await followPage(`develop/${SET_UP}`, cwd);
  const guides = readdirSync(join(root, 'docs', 'develop')).filter((name) => name !== SET_UP);
  // A guide may rely only on the set-up, so the files of the previous guide are removed.
  for (const guide of guides) for (const path of await followPage(`develop/${guide}`, cwd)) rmSync(path);
  note(`followed ${[SET_UP, ...guides].join(', ')}`);
}
