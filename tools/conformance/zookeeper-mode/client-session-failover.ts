import { inspect, isDeepStrictEqual } from 'node:util';
import type { ZookeeperResult } from '@milena/zookeeper';
import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import type { Note } from '../harness/case-context.ts';
import { loadMilenaClient, type MilenaZookeeperClient } from '../harness/clients/milena-zookeeper.ts';
import { expect, until } from '../harness/process.ts';

type Session = ReturnType<MilenaZookeeperClient['open']>;

export const title =
  "Milena's ZooKeeper client keeps its session and watches while the servers of an Apache ensemble are killed";
export const needs = ['zookeeperTools'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const partitions = 50_000;
const steps = 500;
const state = (partition: number | string) => `/partitions/${partition}/state`;
const stateData = Buffer.from(
  JSON.stringify({ controller_epoch: 1, leader: 1, version: 1, leader_epoch: 0, isr: [1, 2, 3] }),
);

function same(what: string, found: unknown, expected: unknown) {
  expect(isDeepStrictEqual(found, expected), `${what}: ${inspect(found)}, not ${inspect(expected)}`);
}

/** The value of a call that must succeed. */
function valueOf<Value>(result: ZookeeperResult<Value>) {
  if (!result.ok) throw new Error(`a call failed with ${result.error}`);
  return result.value;
}

async function checkRequests({ open, callTo, CREATOR_ACL }: MilenaZookeeperClient, address: string) {
  const ann = open(address, { digest: 'ann:secret' });
  const eve = open(address);
  const made = valueOf(
    await ann.request(callTo.create('/n-', Buffer.from('x'), { acl: CREATOR_ACL, isSequential: true })),
  );
  same('a sequential znode', made.path, '/n-0000000000');
  same('an unauthorized client reads', await eve.request(callTo.getData(made.path)), { ok: false, error: 'NoAuth' });
  const read = valueOf(await ann.request(callTo.getData(made.path)));
  same('its maker reads', read, { data: Buffer.from('x'), stat: made.stat });
  const multi = (version: number) =>
    callTo.multi([callTo.create('/both'), callTo.setData(made.path, undefined, version)]);
  same('half a multi', await ann.request(multi(3)), { ok: false, error: 'BadVersion', step: 1 });
  const both = valueOf(await ann.request(multi(0)));
  same('a whole one', [both[0].path, both[1].version], ['/both', 1]);
  same('a missing znode', await eve.request(callTo.exists('/none')), { ok: true, value: undefined });
  same('its children', await eve.request(callTo.getChildren('/none')), { ok: false, error: 'NoNode' });
  same('too long', await eve.request(callTo.create('/long', Buffer.alloc(1 << 20))), {
    ok: false,
    error: 'BadArguments',
  });
  for (const path of ['/both', made.path]) expect((await ann.request(callTo.delete(path))).ok, `${path} stays`);
  await Promise.all([ann, eve].map(({ session }) => session.close()));
}

async function fill({ callTo }: MilenaZookeeperClient, { request }: Session) {
  await request(callTo.create('/partitions'));
  const written = [];
  for (let first = 0; first < partitions; first += steps / 2) {
    const each = Array.from({ length: steps / 2 }, (_, index) => first + index);
    const pairs = each.flatMap((id) => [callTo.create(`/partitions/${id}`), callTo.create(state(id), stateData)]);
    written.push(request(callTo.multi(pairs)));
  }
  for (const result of await Promise.all(written)) valueOf(result);
}

async function readAll({ open, callTo, pipelineCalls }: MilenaZookeeperClient, address: string, inFlightMax: number) {
  const { session } = open(address, { inFlightMax });
  const value = valueOf(await session.request(callTo.getChildren('/partitions')));
  same('partitions', value.names.length, partitions);
  const started = performance.now();
  for await (const result of pipelineCalls(
    session,
    value.names.map((id) => callTo.getData(state(id))),
  ))
    expect(valueOf(result).data?.equals(stateData), 'a state is not what was written');
  const seconds = (performance.now() - started) / 1_000;
  await session.close();
  return `${seconds.toFixed(1)} s with ${inFlightMax} in flight`;
}

/** Kills each server in turn, and checks that a watching session is notified of the writes made meanwhile. */
async function outliveServers(
  { callTo }: MilenaZookeeperClient,
  { servers }: Awaited<ReturnType<typeof startApacheZookeeper>>,
  [watching, writing]: [Session, Session],
) {
  for (const [index, server] of servers.entries()) {
    const path = `/news-${index}`;
    await watching.request(callTo.exists(path, { watch: true }));
    await server.kill();
    // A write without a response may have been applied, in which case its retry gets NodeExists.
    const isThere = (result: ZookeeperResult<unknown>) => result.ok || result.error === 'NodeExists';
    await until('a write', 60_000, async () => isThere(await writing.request(callTo.create(path))));
    await until('its event', 60_000, () => watching.events.includes(`NodeCreated ${path}`));
    server.start();
    await server.isReady();
  }
  same(
    'events',
    watching.events,
    servers.map((_, index) => `NodeCreated /news-${index}`),
  );
}

export async function run(note: Note) {
  const client = await loadMilenaClient();
  const { callTo } = client;
  const ensemble = await startApacheZookeeper({ servers: 3 });
  const sessions = [client.open(ensemble.address)];
  try {
    await sessions[0]!.request(callTo.create('/kafka'));
    const address = `${ensemble.address}/kafka`;
    await checkRequests(client, address);
    const controller = client.open(address);
    const other = client.open(address);
    sessions.push(controller, other);
    await fill(client, controller);
    const times = [];
    for (const inFlightMax of [10, 100]) times.push(await readAll(client, address, inFlightMax));
    note(`${partitions} znodes read in ${times.join(', ')}`);
    await controller.request(callTo.create('/controller', undefined, { isEphemeral: true }));
    await outliveServers(client, ensemble, [controller, other]);
    const value = valueOf(await other.request(callTo.exists('/controller')));
    same('the owner of /controller', `${value?.ephemeralOwner}`, `${controller.session.id}`);
    await controller.session.close();
    same('/controller of a closed session', await other.request(callTo.exists('/controller')), {
      ok: true,
      value: undefined,
    });
  } finally {
    await Promise.all(sessions.map(({ session }) => session.close()));
    await ensemble.stop();
  }
}
