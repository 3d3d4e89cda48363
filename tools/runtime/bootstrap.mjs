// Makes a fresh clone runnable: first the pinned Node into .runtime/, then the locked dependencies with that Node.
// Node built-ins only, and any Node from 20 on, because nothing else is there yet (docs/internals/decisions/0001-runtime.md).
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const manifest = join(root, 'tools', 'runtime');
const runtimeDirectory = join(root, '.runtime');
/** @type {{ optionalDependencies: Record<string, string> }} */
const { optionalDependencies: pinned } = JSON.parse(readFileSync(join(manifest, 'package.json'), 'utf8'));
const packageName = `node-${process.platform}-${process.arch}`;
const pinnedVersion = pinned[packageName];

/** Path of the Node every script runs with: the pinned one where a package exists, else the caller's if it is 24 or later. */
export function runtimeNode() {
  if (pinnedVersion !== undefined) return join(runtimeDirectory, 'node_modules', packageName, 'bin', 'node');
  if (Number(process.versions.node.split('.')[0]) >= 24) return process.execPath;
  console.error(
    `milena: no pinned Node for ${process.platform}-${process.arch}; install Node 24 or later (this is ${process.version})`,
  );
  process.exit(2);
}

/** Makes glibc return freed memory to the system, which it otherwise retains after a burst. Read at process start. */
const FREES_MEMORY = { MALLOC_TRIM_THRESHOLD_: '131072' };

/** Environment in which `node` and `npm` resolve to the pinned runtime and to the project's binaries. */
export function runtimeEnvironment() {
  const directories = [dirname(runtimeNode()), join(root, 'node_modules', '.bin'), process.env.PATH ?? ''];
  return { ...FREES_MEMORY, ...process.env, PATH: directories.join(delimiter) };
}

class InstallFailed extends Error {
  /** @param {number} exitCode */
  constructor(exitCode) {
    super('npm ci failed');
    this.exitCode = exitCode;
  }
}

/** @type {(node: string, directory: string, omitsDev: boolean) => void} */
function npmCi(node, directory, omitsDev) {
  const flags = ['ci', '--ignore-scripts', '--no-audit', '--no-fund', omitsDev ? '--omit=dev' : '--include=dev'];
  const npm = process.env.npm_execpath;
  /** @type {NodeJS.ProcessEnv} */
  const env = { ...process.env, PATH: `${dirname(node)}${delimiter}${process.env.PATH ?? ''}` };
  // npm hands its own settings to the scripts it runs; a nested npm must not take the outer one's prefix for its own.
  for (const key of Object.keys(env)) if (/^npm_config_(local_)?prefix$/i.test(key)) delete env[key];
  const outcome = npm?.endsWith('.js')
    ? spawnSync(node, [npm, ...flags], { cwd: directory, stdio: ['ignore', 2, 2], env })
    : spawnSync('npm', flags, { cwd: directory, stdio: ['ignore', 2, 2], env });
  if (outcome.status !== 0) throw new InstallFailed(outcome.status ?? 1);
}

/**
 * Runs `install` while no other process of this clone installs: two at once would empty each other's node_modules.
 * @param {() => void} install
 */
function alone(install) {
  mkdirSync(runtimeDirectory, { recursive: true });
  const mine = join(runtimeDirectory, `.installing-${process.pid}`);
  const lock = join(runtimeDirectory, '.installing');
  writeFileSync(mine, `${process.pid}`);
  try {
    for (let isAnnounced = false; !takes(lock, mine); isAnnounced = true) {
      if (!isAnnounced) console.error('milena: waiting for another process that installs');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    }
    install();
  } finally {
    if (existsSync(lock) && readFileSync(lock, 'utf8') === `${process.pid}`) rmSync(lock);
    rmSync(mine, { force: true });
  }
}

/** @param {unknown} error */
const codeOf = (error) => (error instanceof Error && 'code' in error ? error.code : undefined);

/**
 * Tries to take the lock by hard-linking a file to it. Removes a lock whose process has exited.
 * @param {string} lock
 * @param {string} mine
 */
function takes(lock, mine) {
  try {
    linkSync(mine, lock);
    return true;
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
  }
  try {
    process.kill(Number(readFileSync(lock, 'utf8')), 0);
  } catch (error) {
    if (codeOf(error) === 'ESRCH') rmSync(lock, { force: true });
  }
  return false;
}

/**
 * @param {string} directory
 * @param {string} node
 * @param {string} fingerprint
 * @param {{ what: string, prepare?: () => void, omitsDev?: boolean }} options
 */
function installOnce(directory, node, fingerprint, { what, prepare = () => {}, omitsDev = false }) {
  const stamp = join(directory, 'node_modules', '.install-stamp');
  const wanted = omitsDev ? `${fingerprint} without dev` : fingerprint;
  // A complete installation serves every command.
  const isInstalled = () => existsSync(stamp) && [fingerprint, wanted].includes(readFileSync(stamp, 'utf8'));
  if (isInstalled()) return;
  alone(() => {
    if (isInstalled()) return;
    console.error(`milena: installing ${what}`);
    rmSync(stamp, { force: true });
    prepare();
    npmCi(node, directory, omitsDev);
    writeFileSync(stamp, wanted); // last, so that a broken install is tried again
  });
}

/** @param {string} file */
const hashOf = (file) => createHash('sha256').update(readFileSync(file)).digest('hex');

/**
 * Installs what is missing or stale; returns at once when nothing changed. Ends the process when npm fails. With
 * `omitsDev` it leaves out the development tools, which are more than half of the files.
 * @param {{ omitsDev: boolean }} options
 */
export function bootstrap({ omitsDev }) {
  exitIfNpmFails(() => installAll(omitsDev));
}

/**
 * Installs the locked dependencies of a tool outside the npm workspaces, if they are missing or stale.
 * @param {string} directory
 */
export function installTool(directory) {
  const lock = hashOf(join(root, directory, 'package-lock.json'));
  exitIfNpmFails(() =>
    installOnce(join(root, directory), runtimeNode(), lock, { what: `the dependencies of ${directory}` }),
  );
}

/** @param {() => void} install */
function exitIfNpmFails(install) {
  try {
    install();
  } catch (error) {
    if (!(error instanceof InstallFailed)) throw error;
    process.exit(error.exitCode); // npm has printed the reason
  }
}

/** @param {boolean} omitsDev */
function installAll(omitsDev) {
  if (pinnedVersion !== undefined) {
    const prepare = () => {
      mkdirSync(runtimeDirectory, { recursive: true });
      for (const name of ['package.json', 'package-lock.json'])
        cpSync(join(manifest, name), join(runtimeDirectory, name));
    };
    installOnce(runtimeDirectory, process.execPath, hashOf(join(manifest, 'package-lock.json')), {
      what: `Node ${pinnedVersion}`,
      prepare,
    });
  }
  const lock = hashOf(join(root, 'package-lock.json'));
  installOnce(root, runtimeNode(), `${lock} ${pinnedVersion ?? 'own'}`, { what: 'dependencies', omitsDev });
}
