// A Patroni agent with its PostgreSQL server.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startProgram } from '../background-program.ts';
import { createPostgresDirectory, POSTGRES_SETTINGS, withoutRoot } from '../postgres.ts';
import { patroniProgram, postgresPrograms } from '../prerequisites.ts';
import { freeAddress, reservePort } from '../properties.ts';

/** The fields of `GET /patroni` that cases read. */
export interface PatroniStatus {
  role?: string;
  state?: string;
  replication_state?: string;
  sync_standby?: boolean;
  cluster_unlocked?: boolean;
  dcs_last_seen?: number;
}

/** Starts a member. `config` is the part of Patroni's configuration that all members share. */
export async function startPatroni(name: string, config: { bootstrap?: object; [key: string]: unknown }) {
  const directory = createPostgresDirectory();
  const port = await reservePort();
  const api = await freeAddress();
  const file = join(directory, 'patroni.yml');
  const postgresql = {
    listen: `127.0.0.1:${port}`,
    connect_address: `127.0.0.1:${port}`,
    bin_dir: postgresPrograms(),
    data_dir: join(directory, 'data'),
    pgpass: join(directory, 'pgpass'),
    parameters: POSTGRES_SETTINGS,
    basebackup: [{ checkpoint: 'fast' }, 'no-sync'],
    authentication: {
      superuser: { username: 'postgres', password: 'PASSWORD' },
      replication: { username: 'replicator', password: 'PASSWORD' },
    },
  };
  const bootstrap = { ...config.bootstrap, initdb: ['no-sync', { locale: 'C' }, { encoding: 'UTF8' }] };
  const own = { name, restapi: { listen: api, connect_address: api }, watchdog: { mode: 'off' } };
  // JSON is valid YAML.
  writeFileSync(file, JSON.stringify({ ...config, ...own, bootstrap, postgresql }));
  const agent = startProgram(`Patroni ${name}`, withoutRoot([patroniProgram(), file]), { TMPDIR: directory });
  return {
    name,
    port,
    output: agent.output,
    until: agent.until,
    /** The response of `GET /patroni`; an empty object while there is none. */
    status: (): Promise<PatroniStatus> =>
      fetch(`http://${api}/patroni`, { signal: AbortSignal.timeout(10_000) })
        .then(async (response): Promise<PatroniStatus> => JSON.parse(await response.text()))
        .catch(() => ({})),
    /** Ends the agent and the server without a handover, as the loss of their machine does. */
    async kill() {
      await agent.kill();
      try {
        // Unlike SIGKILL, an immediate shutdown frees the shared memory.
        process.kill(Number.parseInt(readFileSync(join(postgresql.data_dir, 'postmaster.pid'), 'utf8')), 'SIGQUIT');
      } catch {
        // The server has not started, or has ended already.
      }
    },
  };
}
