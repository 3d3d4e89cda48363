import { deepStrictEqual } from 'node:assert';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startAdminLoad } from '../harness/clients/admin-load.ts';
import type { AdminResponse } from '../harness/clients/admin-messages.ts';
import {
  describeQuorum,
  directoryOf,
  startJoiner,
  untilQuorum,
  type QuorumDescription,
} from '../harness/clients/controllers.ts';
import { milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { formatNode } from '../harness/milena-node.ts';
import { expect, type RunResult } from '../harness/process.ts';
import { readProperties, writeProperties } from '../harness/properties.ts';
import { fetchFrom, javaSecurityFile } from '../harness/secured/client-security.ts';

export const title =
  "milena quorum replace-controller replaces a disk or a machine with only the operator's credentials, and never a running voter";
export const needs = [];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

/** The harness's name for the second process with a voter's node.id. */
const DUPLICATE = 999;

const addressesOf = (cluster: Cluster, ids: number[]) =>
  ids.map((id) => cluster.listener('controller', id, 'CONTROLLER'));

/** Runs `milena quorum` as the operator, who has no file of any controller. */
function quorumCommand(cluster: Cluster, ...args: (string | number)[]) {
  const operatorConfig = process.env.CONFORMANCE_OPERATOR_CONFIG;
  const controllers = ['--bootstrap-controller', addressesOf(cluster, cluster.ids('controller')).join()];
  const credentials = operatorConfig === undefined ? [] : ['--command-config', operatorConfig];
  const connection = args.includes('-b') || args.includes('--command-config') ? [] : [...controllers, ...credentials];
  return runMilena(['quorum', ...args.map(String), ...connection], {
    anyExit: true,
    timeoutMs: 130_000,
  });
}

/** Writes a profile like the `admin.properties` of `milena cluster init`: brokers, gateways and a password. */
function writeAdminProfile(cluster: Cluster) {
  const file = join(cluster.data, 'profile.properties');
  const securityFile = javaSecurityFile();
  writeProperties(file, {
    ...(securityFile && readProperties(securityFile)),
    'bootstrap.servers': cluster.bootstrap,
    'admin.servers': cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC'),
  });
  return file;
}

async function expectOutcome(command: Promise<RunResult>, code: number, text: RegExp) {
  const result = await command;
  expect(result.code === code && text.test(result.stderr), `expected ${text}, got ${result.code}: ${result.stderr}`);
}

/** Kills a controller, and starts it on an empty, formatted disk. */
async function replaceDisk(cluster: Cluster, id: number, clusterId: string) {
  const config = cluster.configFile('controller', id);
  await cluster.kill9('controller', id);
  rmSync(readProperties(config)['log.dirs']!, { recursive: true });
  await formatNode(config, { clusterId, flags: ['--no-initial-controllers'] });
  cluster.restart('controller', id);
}

/** Checks that `ids` are the voters, and that `id` has another directory than `before`. Returns the quorum. */
async function expectReplaced(
  cluster: Cluster,
  { ids, id, before }: { ids: number[]; id: number; before: QuorumDescription },
) {
  const after = await describeQuorum(cluster, ids);
  deepStrictEqual(after.voters.map((voter) => voter.id).sort(), ids.toSorted());
  expect(directoryOf(after, id) !== directoryOf(before, id), `voter ${id} has its old directory id`);
  return after;
}

async function replaceDisks(cluster: Cluster, ids: number[]) {
  let before = await describeQuorum(cluster, ids);
  const { clusterId, leaderId: id } = before;
  const untilObserver = () =>
    untilQuorum(`observer ${id}`, cluster, ids, ({ observers }) => observers.some((each) => each.id === id));
  // The leader's disk, twice: the first new disk remains listed as an observer with the same node id.
  await replaceDisk(cluster, id, clusterId);
  await untilObserver();
  await replaceDisk(cluster, id, clusterId);
  await expectOutcome(quorumCommand(cluster, 'replace-controller', id), 0, /Removed voter[^]*Added voter/);
  before = await expectReplaced(cluster, { ids, id, before });
  await expectOutcome(quorumCommand(cluster, 'replace-controller', id), 0, /nothing was changed/);

  // Through a broker, with the password of a user.
  await replaceDisk(cluster, id, clusterId);
  await expectOutcome(quorumCommand(cluster, 'replace-controller', id, '-b', cluster.bootstrap), 0, /Added voter/);
  before = await expectReplaced(cluster, { ids, id, before });

  // The admin API continues a replacement that was interrupted after the removal.
  await replaceDisk(cluster, id, clusterId);
  const voter = [`--controller-id=${id}`, `--controller-directory-id=${directoryOf(before, id)}`];
  await expectOutcome(quorumCommand(cluster, 'remove-controller', ...voter), 0, /^$/);
  const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'HTTP');
  const response = await fetchFrom(gateway, '/milena.admin.v1.QuorumService/ReplaceVoter', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ nodeId: id, timeout: '60s' }),
  });
  const text = await response.text();
  expect(response.ok, `ReplaceVoter: ${text}`);
  const { changed }: AdminResponse<'QuorumService/ReplaceVoter'> = JSON.parse(text);
  expect(changed === true, `ReplaceVoter: ${text}`);
  await expectReplaced(cluster, { ids, id, before });
}

async function rejectDuplicate(cluster: Cluster, ids: number[]) {
  const before = await describeQuorum(cluster, ids);
  const id = ids.find((each) => each !== before.leaderId)!;
  const bootstrap = addressesOf(cluster, ids);
  await startJoiner(cluster, { id: DUPLICATE, model: id, bootstrap, set: { 'node.id': `${id}` } });
  const [address] = addressesOf(cluster, [DUPLICATE]);
  await untilQuorum('the duplicate', cluster, ids, ({ observers }) => observers.some((o) => o.endpoint === address));
  await expectOutcome(quorumCommand(cluster, 'replace-controller', id), 1, /is still running/);
  deepStrictEqual(directoryOf(await describeQuorum(cluster, ids), id), directoryOf(before, id));
  await cluster.kill9('controller', DUPLICATE);
}

/** Moves the leader, while it runs, to a new machine with a new node id. */
async function replaceMachine(cluster: Cluster, ids: number[]) {
  const before = await describeQuorum(cluster, ids);
  const old = before.leaderId;
  const id = old + 10;
  await startJoiner(cluster, { id, model: old, bootstrap: addressesOf(cluster, ids) });
  await expectOutcome(
    quorumCommand(cluster, 'replace-controller', old, '--with', id, '--command-config', writeAdminProfile(cluster)),
    0,
    /Added[^]*Removed/,
  );
  await expectReplaced(cluster, { ids: [...ids.filter((each) => each !== old), id], id, before });
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 3, brokers: 1, gateways: 1, readyWithinMs: 120_000 });
  const ids = cluster.ids('controller');
  const load = startAdminLoad(cluster.bootstrap);
  try {
    await replaceDisks(cluster, ids);
    await rejectDuplicate(cluster, ids);
    await replaceMachine(cluster, ids);
    const { created, failures } = await load.stop();
    expect(failures.length === 0, `admin writes failed: ${failures.slice(0, 3).join('; ')}`);
    const names = new Set((await milenaJson('topic', 'list', '-b', cluster.bootstrap)).map(({ name }) => name));
    deepStrictEqual(
      created.filter((name) => !names.has(name)),
      [],
    );
    note(`${created.length} topics created meanwhile`);
  } finally {
    await load.stop();
    await cluster.stop();
  }
}
