import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import { parse } from 'yaml';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startPatroni } from '../harness/clients/patroni.ts';
import { runMilena, type Cluster } from '../harness/cluster.ts';
import { codeBlocks } from '../harness/page-commands.ts';
import { psql } from '../harness/postgres.ts';
import { expect, withDetails } from '../harness/process.ts';
import { clientCredentials } from '../harness/secured/client-security.ts';

type Member = Awaited<ReturnType<typeof startPatroni>>;
type Writer = ReturnType<typeof createWriter>;
type PatroniConfig = Parameters<typeof startPatroni>[1] & { zookeeper: { hosts?: string[] } };

export const title =
  'Patroni keeps its primary while shims and a controller are killed, and fails over without losing a commit';
export const needs = ['patroni'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 420_000;
export const covers = ['docs/get-started/applications.md'];

const PAGE = 'get-started/applications.md';
const WITHIN_MS = 120_000;

/** The configuration that the page shows, with the TLS settings and their certificate on a secured cluster. */
async function configOf(cluster: Cluster) {
  const security = join(cluster.data, 'security');
  const [config, tls] = codeBlocks(PAGE, 'yaml').map((block): PatroniConfig =>
    parse(block.replaceAll('/etc/patroni', security)),
  );
  expect(config !== undefined && tls !== undefined, `${PAGE} lacks a configuration of Patroni`);
  config.zookeeper.hosts = cluster.ids('zookeeper').map((id) => cluster.listener('zookeeper', id, 'ZOOKEEPER'));
  if (clientCredentials() === undefined) return config;
  await runMilena(['certificate', security, 'patroni']);
  return { ...config, zookeeper: { ...config.zookeeper, ...tls.zookeeper } };
}

/** Commits rows on whichever member is the primary, and fails if two members are. */
function createWriter() {
  const committed: string[] = [];
  const isPrimary = async ({ port }: Member) =>
    `${await psql(port, 'select pg_is_in_recovery()').catch(() => [])}` === 'f';
  return {
    committed,
    /** Returns the member that committed a row; undefined if there is no primary. */
    async write(members: Member[]) {
      await delay(250);
      const primaries = [];
      for (const member of members) if (await isPrimary(member)) primaries.push(member);
      expect(primaries.length <= 1, 'both members are primaries');
      if (primaries.length === 0) return undefined;
      committed.push(...(await psql(primaries[0]!.port, 'insert into orders default values returning id')));
      return primaries[0];
    },
  };
}

/** Kills the active controller and then each shim, so that every member loses its connection. */
async function killWithoutFailover(cluster: Cluster, [primary, standby]: [Member, Member], writer: Writer) {
  const identity = async () => `${await psql(primary.port, 'select pg_postmaster_start_time()')}`;
  const before = await identity();
  const shims = cluster.ids('zookeeper').map((id): { role: ProcessRole; id: number } => ({ role: 'zookeeper', id }));
  for (const { role, id } of [
    { role: 'controller' as const, id: await cluster.activeController(WITHIN_MS) },
    ...shims,
  ]) {
    await cluster.kill9(role, id);
    // A shim serves reads until it notices that the controller is gone, so only later ones prove anything.
    await cluster.activeController(WITHIN_MS);
    const killedAt = Date.now() / 1000;
    await primary.until(`both members to reach ZooKeeper without ${role} ${id}`, WITHIN_MS, async () => {
      expect((await writer.write([primary, standby])) === primary, `the kill of ${role} ${id} demoted the primary`);
      const statuses = [await primary.status(), await standby.status()];
      return statuses.every((status) => status.dcs_last_seen! > killedAt && !status.cluster_unlocked);
    });
    cluster.restart(role, id);
    await cluster.isReady(role, id, WITHIN_MS);
  }
  // Patroni restarts a server to demote it.
  expect((await identity()) === before, 'the primary was restarted');
}

/** Kills the primary, and then the active controller, whose successor must expire the session that holds the lock. */
async function killPrimaryAndController(cluster: Cluster, [primary, standby]: [Member, Member], writer: Writer) {
  await standby.until('a synchronous standby', WITHIN_MS, async () => (await standby.status()).sync_standby);
  expect((await writer.write([primary, standby])) === primary, 'the primary changed');
  await primary.kill();
  const killedAtMs = performance.now();
  await cluster.kill9('controller', await cluster.activeController(WITHIN_MS));
  await standby.until('the standby to become the primary', WITHIN_MS, () => writer.write([standby]));
  return performance.now() - killedAtMs;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ brokers: 1, shims: 2 });
  const members: Member[] = [];
  try {
    const config = await configOf(cluster);
    const primary = await startPatroni('first', config);
    members.push(primary);
    await primary.until('a primary', WITHIN_MS, async () => {
      const { role, state, cluster_unlocked: isUnlocked } = await primary.status();
      return role === 'primary' && state === 'running' && !isUnlocked;
    });
    await psql(primary.port, 'create table orders (id serial primary key)');
    const standby = await startPatroni('second', config);
    members.push(standby);
    await standby.until(
      'a streaming standby',
      WITHIN_MS,
      async () => (await standby.status()).replication_state === 'streaming',
    );

    const writer = createWriter();
    await killWithoutFailover(cluster, [primary, standby], writer);
    const failoverMs = await killPrimaryAndController(cluster, [primary, standby], writer);
    const rows = await psql(standby.port, 'select id from orders order by id');
    expect(`${rows}` === `${writer.committed}`, `committed ${writer.committed}, but the new primary has ${rows}`);
    note(`the failover took ${Math.round(failoverMs)} ms, and the new primary has all ${rows.length} committed rows`);
  } catch (error) {
    throw withDetails(error, members.map((member) => member.output()).join('\n'));
  } finally {
    for (const member of members) await member.kill();
    await cluster.stop();
  }
}
