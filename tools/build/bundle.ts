// Bundles apps for deployment:  node tools/runtime/exec.mjs tools/build/bundle.ts apps/broker [apps/milena ...]
//   dist/apps/<app>/main.js      configures V8 heap growth (decision 52), turns its compile cache on, then loads the program;
//                                kept apart because both work only for what comes after
//   dist/apps/<app>/program.js   everything of ours, as CommonJS, with a source map
//   dist/apps/<app>/*-worker.js the worker threads that the app starts: the schema parsers, the writer of a log directory
//   dist/apps/<app>/console/     the web console, in the apps that contain an admin gateway
//   dist/apps/milena/systemd/    docker/systemd, which `milena cluster init` copies into the directory of each host
//   dist/apps/<app>/LICENSE      and THIRD-PARTY-NOTICES.txt, for the packages in these bundles
//   dist/apps/<app>/.packages    directories of the packages in these bundles, as JSON, for the SBOM
//   dist/apps/<app>/.inputs.json the files that it was built from
import { build } from 'esbuild';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../runtime/bootstrap.mjs';
import { currentInputs, inputsFileOf, inputsOf } from './bundle-inputs.ts';
import { buildConsole } from './console.ts';
import { externalPackages } from './external-packages.ts';
import { writeLicenseFiles } from './license-files.ts';
import { SERVICES } from './services.ts';
import { buildWorker, workersOf } from './workers.ts';

const FORBIDDEN = [/\.spec\.ts$/, /\/testing\//, /^node_modules\/(?:@swc|jest|fast-check|typescript)\b/, /\.node$/];
/** Checked here and not by the lint, whose project graph also counts the brokers that specs of a controller's libs start. */
const FORBIDDEN_BY_APP: Record<string, RegExp[]> = { 'controller-quorum': [/^libs\/server\/broker-server\//] };

const allInputs = currentInputs();

const APPS_WITH_CONSOLE = ['admin-gateway', 'milena'];
let consoleBuild: ReturnType<typeof buildConsole> | undefined;
const workerBuilds = new Map<string, Awaited<ReturnType<typeof buildWorker>>>();

/**
 * The text of main.js. Old versions of Node must be able to parse it. SIGHUP must not stop a service even while it
 * loads, and Node resets a disposition that nohup or a shell has set. A service writes its compile cache at startup,
 * because Node writes none if the process is killed. A read-only installation, as under systemd or in Docker, has no cache.
 */
const mainScript = (name: string) => `'use strict';
function fail(problem) {
  console.error('${name}: ' + problem);
  process.exit(1);
}
if (parseInt(process.versions.node, 10) < 24)
  fail('Node 24 or later is required, but this is Node ' + process.versions.node + '. The release archives include Node.');
${SERVICES.includes(name) ? "process.on('SIGHUP', () => {});" : ''}
const { setFlagsFromString } = require('node:v8');
setFlagsFromString('--semi-space-growth-factor=1');
setFlagsFromString('--heap-growing-percent=100');
setFlagsFromString('--no-parallel-scavenge');
setFlagsFromString('--no-concurrent-array-buffer-sweeping');
const { enableCompileCache, flushCompileCache } = require('node:module');
const { join } = require('node:path');
enableCompileCache(join(__dirname, '.compile-cache'));
try {
  require('./program.js');
} catch (error) {
  if (error.code !== 'MODULE_NOT_FOUND') throw error;
  fail('the installation is incomplete: ' + error.message.split('\\n')[0] + '. Use a release archive (npm run release).');
}
${SERVICES.includes(name) ? 'flushCompileCache();' : ''}
`;

/** Writes atomically: Jest's workers build at the same time, and one may start a bundle while another is still writing it. */
function replaceFile(path: string, contents: string | Uint8Array) {
  const temporary = `${path}.${process.pid}.tmp`;
  writeFileSync(temporary, contents);
  renameSync(temporary, path);
}

/** Writes the web console into `directory`, removes the assets of earlier builds, and returns esbuild's metafile. */
async function writeConsole(directory: string) {
  const { files, metafile } = await (consoleBuild ??= buildConsole());
  mkdirSync(join(directory, 'assets'), { recursive: true });
  for (const [path, contents] of files) replaceFile(join(directory, path), contents);
  for (const name of readdirSync(join(directory, 'assets')))
    if (!files.has(`assets/${name}`) && !name.endsWith('.tmp'))
      rmSync(join(directory, 'assets', name), { force: true });
  return metafile;
}

function writeSystemdFiles(directory: string) {
  const source = join(root, 'docker', 'systemd');
  mkdirSync(directory, { recursive: true });
  for (const name of readdirSync(source)) replaceFile(join(directory, name), readFileSync(join(source, name)));
}

async function bundle(projectRoot: string) {
  const name = basename(projectRoot);
  const directory = join('dist', 'apps', name);
  mkdirSync(join(root, directory), { recursive: true });
  rmSync(inputsFileOf(name), { force: true });
  const { metafile, outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [join(projectRoot, 'src', 'main.ts')],
    outfile: join(directory, 'program.js'),
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'cjs',
    conditions: ['@milena/source'],
    external: externalPackages,
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  const forbidden = [...FORBIDDEN, ...(FORBIDDEN_BY_APP[name] ?? [])];
  const strays = Object.keys(metafile.inputs).filter((input) => forbidden.some((pattern) => pattern.test(input)));
  if (strays.length > 0) throw new Error(`${name}: does not belong into a bundle: ${strays.join(', ')}`);
  const metafiles = [metafile];
  if (APPS_WITH_CONSOLE.includes(name)) metafiles.push(await writeConsole(join(root, directory, 'console')));
  for (const file of workersOf(metafile)) {
    const worker = workerBuilds.get(file) ?? (await buildWorker(file));
    workerBuilds.set(file, worker);
    replaceFile(join(root, directory, file), worker.text);
    metafiles.push(worker.metafile);
  }
  if (name === 'milena') writeSystemdFiles(join(root, directory, 'systemd'));
  const packages = writeLicenseFiles(join(root, directory), metafiles);
  // `npm start` on a fresh clone builds without the devDependencies.
  const lock: { packages: Record<string, { dev?: boolean }> } = JSON.parse(
    readFileSync(join(root, 'package-lock.json'), 'utf8'),
  );
  const devOnly = packages.filter((each) => lock.packages[each]?.dev === true);
  if (devOnly.length > 0) throw new Error(`${name}: bundles devDependencies: ${devOnly.join(', ')}`);
  for (const { path, contents } of outputFiles) replaceFile(path, contents);
  replaceFile(join(root, directory, 'main.js'), mainScript(name));
  replaceFile(join(root, directory, '.packages'), JSON.stringify(packages));
  replaceFile(inputsFileOf(name), JSON.stringify(inputsOf(metafiles, allInputs))); // last, so that a broken build is tried again
  const bytes = metafile.outputs[join(directory, 'program.js')]?.bytes ?? 0;
  console.error(`milena: built ${directory}/main.js (${Math.round(bytes / 1024)} KiB)`);
}

const projects = process.argv.slice(2);
if (projects.length === 0) {
  console.error('usage: node tools/runtime/exec.mjs tools/build/bundle.ts <project directory> ...');
  process.exit(2);
}
try {
  await Promise.all(projects.map(bundle));
} catch (error) {
  console.error(`milena: build failed: ${error instanceof Error ? error.message : error}`);
  process.exit(1);
}
