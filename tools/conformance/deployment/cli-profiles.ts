import { deepStrictEqual } from 'node:assert';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeQuorum, type QuorumDescription } from '../harness/clients/controllers.ts';
import { milenaJson, runMilena, startCluster, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title = 'the CLI finds its cluster in a profile, and describes and changes the quorum through a broker';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 180_000;

/** The part of a quorum description that does not change with time. */
const membership = ({ clusterId, voters }: QuorumDescription) => ({
  clusterId,
  voters: voters.map(({ id, directoryId, endpoint }) => ({ id, directoryId, endpoint })).sort((a, b) => a.id - b.id),
});

async function checkDefaultProfile(cluster: Cluster) {
  const profiles = join(cluster.data, 'milena', 'profiles');
  mkdirSync(profiles, { recursive: true });
  const write = (text: string) => writeFileSync(join(profiles, 'default.properties'), text);
  const env = { XDG_CONFIG_HOME: cluster.data, MILENA_PROFILE: '' };
  const cli = (args: string[], input?: string) => runMilena(args, { env, input });
  write(`bootstrap.servers=${cluster.bootstrap}\n`);
  await cli(['topic', 'create', 'orders']);
  await cli(['produce', 'orders'], 'hello\n');
  expect((await cli(['quorum', 'describe'])).stdout.includes('leader'), 'quorum describe shows no leader');
  // This cluster has no TLS, so the command would fail if it used the settings of the profile.
  write('bootstrap.servers=elsewhere.invalid:9092\nsecurity.protocol=SSL\n');
  const { stdout } = await cli(['consume', 'orders', '--exit', '-b', cluster.bootstrap]);
  expect(stdout === 'hello\n', `consumed ${stdout}`);
}

async function checkQuorumThroughBroker(cluster: Cluster) {
  const quorum = <const Args extends readonly string[]>(...args: Args) =>
    milenaJson('quorum', ...args, '-b', cluster.bootstrap);
  const direct = await describeQuorum(cluster, cluster.ids('controller'));
  deepStrictEqual(membership(await quorum('describe')), membership(direct));

  const { id, directoryId } = direct.voters.find(({ role }) => role === 'voter')!;
  const remove = ['remove-controller', `--controller-id=${id}`, `--controller-directory-id=${directoryId}`];
  await quorum(...remove);
  await until(`${id} to be an observer`, 60_000, async () =>
    (await quorum('describe')).observers.some((observer) => observer.id === id),
  );
  const again = await runMilena(['quorum', ...remove, '-b', cluster.bootstrap], {
    anyExit: true,
  });
  expect(again.code === 3, `removing an observer exited with ${again.code}: ${again.stderr}`);
  await quorum('add-controller', `${id}`, '--endpoint', cluster.listener('controller', id, 'CONTROLLER'));
  deepStrictEqual(membership(await quorum('describe')), membership(direct));
}

export async function run() {
  const cluster = await startCluster({ controllers: 3, brokers: 1 });
  try {
    await checkDefaultProfile(cluster);
    await checkQuorumThroughBroker(cluster);
  } finally {
    await cluster.stop();
  }
}
