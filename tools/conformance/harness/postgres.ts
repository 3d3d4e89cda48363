// PostgreSQL from conda-forge, for the applications that need a database.
import { chownSync } from 'node:fs';
import { join } from 'node:path';
import { startProgram } from './background-program.ts';
import { postgresPrograms } from './prerequisites.ts';
import { run, withDetails } from './process.ts';
import { reservePort } from './properties.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;

/** Server settings for tests. A killed server leaves no file outside its directory. */
export const POSTGRES_SETTINGS = {
  unix_socket_directories: '',
  dynamic_shared_memory_type: 'mmap',
  shared_buffers: '16MB',
  fsync: 'off',
};

/**
 * PostgreSQL does not run as root, so root runs the command as the user `nobody`. That user keeps the permission to
 * read every file, because the programs may be installed below a private directory such as /root.
 */
export function withoutRoot(argv: string[]) {
  if (!isRoot) return argv;
  const user = [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];
  const reader = ['--securebits=+no_setuid_fixup', '--inh-caps=+dac_read_search', '--ambient-caps=+dac_read_search'];
  return ['setpriv', ...user, ...reader, ...argv];
}

/** Creates a temporary directory in which a command of `withoutRoot` can write. */
export function createPostgresDirectory() {
  const directory = temporaryDirectory('postgres');
  if (isRoot) chownSync(directory, NOBODY, NOBODY);
  return directory;
}

/** Runs SQL statements as the user `postgres`, each in its own transaction, and returns the rows as lines. */
export async function psql(port: number, statements: string) {
  const server = `host=127.0.0.1 port=${port} user=postgres password=PASSWORD dbname=postgres connect_timeout=30`;
  const args = ['--no-psqlrc', '--quiet', '--tuples-only', '--no-align', '--set=ON_ERROR_STOP=1', server];
  const { stdout } = await run(join(postgresPrograms(), 'psql'), args, { input: statements, timeoutMs: 120_000 });
  return stdout.split('\n').filter((line) => line !== '');
}

/** Starts a new server with further `settings`, and resolves when it accepts connections. */
export async function startPostgres(settings: Readonly<Record<string, string>>) {
  const data = createPostgresDirectory();
  const port = await reservePort();
  const program = (name: string, ...args: string[]) =>
    withoutRoot([join(postgresPrograms(), name), '-D', data, ...args]);
  const [command, ...args] = program('initdb', '--username=postgres', '--no-sync', '--locale=C', '--encoding=UTF8');
  await run(command!, args, { timeoutMs: 120_000 });
  const all = Object.entries({ ...POSTGRES_SETTINGS, listen_addresses: '127.0.0.1', port, ...settings });
  const server = startProgram('PostgreSQL', program('postgres', ...all.map(([key, value]) => `--${key}=${value}`)));
  await server
    .until('PostgreSQL to start', 120_000, () => psql(port, 'select 1').catch(() => undefined))
    .catch((error) => {
      throw withDetails(error, server.output());
    });
  return { port, stop: () => server.kill('SIGQUIT') };
}
