import type { Note } from '../harness/case-context.ts';
import { startCluster, type Cluster } from '../harness/cluster.ts';
import { startKazoo, type KazooSession } from '../harness/clients/kazoo.ts';
import { fourLetters, startZkCli, zkCli, type ZkCliSession } from '../harness/clients/zkcli.ts';
import { untilFastFencingAllowed } from '../harness/hung-brokers.ts';
import { expect, until } from '../harness/process.ts';

export const title = 'watches of zkCli and kazoo fire once, and no event is missed when a shim is killed';
export const needs = ['kcat', 'python', 'zookeeperTools'];
export const tier = 'affected';
export const timeoutMs = 120_000;

/** The brokers' session timeout here, and what a watch may take longer. */
const sessionTimeoutMs = 9_000;
/** The controller notices a killed process by its closed connections (decision 69), long before the session expires. */
const fenceWithinMs = 4_000;
const returnWithinMs = 30_000;
const ids = '/brokers/ids';
const childrenChanged = `NodeChildrenChanged ${ids}`;
/** What `ls` prints, as it ends. */
const listed = /\[[\d, ]*\]/;

const shims = (cluster: Cluster) =>
  cluster.ids('zookeeper').map((id) => cluster.listener('zookeeper', id, 'ZOOKEEPER'));
const count = (list: readonly string[], wanted: string) => list.filter((each) => each === wanted).length;

async function brokersSeen(cluster: Cluster) {
  for (const shim of shims(cluster)) {
    const { code, text } = await zkCli(shim, 'ls', ids);
    expect(code === 0 && text.includes('[1, 2, 3]'), `zkCli ls ${ids} on ${shim}: exit ${code}\n${text}`);
  }
}

/** Watches of all sessions fire once when broker 3 dies and once when it is back. */
async function killAndReturn(cluster: Cluster, kazoos: readonly KazooSession[], cli: ZkCliSession, note: Note) {
  const arm = async () => {
    for (const session of kazoos) await session.result('children', ids, { watch: true });
    await cli.command(`ls -w ${ids}`, listed);
  };
  const fired = (times: number) =>
    kazoos.every(({ events }) => events.length >= times) && count(cli.events, childrenChanged) >= times;
  const exactly = async (times: number, children: number[]) => {
    for (const session of kazoos) {
      await session.result('sync', ids);
      const seen = await session.result('children', ids);
      expect(`${seen}` === `${children}`, `kazoo sees ${seen}, not ${children}`);
      expect(
        session.events.length === times && session.events.every(({ event, path }) => event === 'CHILD' && path === ids),
        `kazoo's watch fired ${JSON.stringify(session.events)}, not ${times} times`,
      );
    }
    const [text] = await cli.command(`ls ${ids}`, listed);
    expect(text === `[${children.join(', ')}]`, `zkCli sees ${text}, not ${children}`);
    expect(cli.events.length === times, `zkCli's watch fired ${cli.events}, not ${times} times`);
  };
  await arm();
  await untilFastFencingAllowed(cluster);
  const killed = performance.now();
  await cluster.kill9('broker', 3);
  await until('the watches to fire for a dead broker', fenceWithinMs, () => fired(1));
  note(`watches fired ${Math.round(performance.now() - killed)} ms after kill -9 of a broker`);
  await exactly(1, [1, 2]);
  await arm();
  const restarted = performance.now();
  cluster.restart('broker', 3);
  await until('the watches to fire for a returned broker', returnWithinMs, () => fired(2));
  note(`watches fired ${Math.round(performance.now() - restarted)} ms after its restart`);
  await exactly(2, [1, 2, 3]);
}

async function controllerSeen(sessions: readonly KazooSession[]) {
  const views: { id: number; epoch: number }[] = [];
  for (const session of sessions) {
    await session.result('sync', '/controller');
    const { brokerid }: { brokerid: number } = JSON.parse(await session.result('get', '/controller'));
    views.push({ id: brokerid, epoch: Number(await session.result('get', '/controller_epoch')) });
  }
  expect(
    views.every(({ id, epoch }) => id === views[0]!.id && epoch === views[0]!.epoch),
    `the shims disagree on the controller: ${JSON.stringify(views)}`,
  );
  return views[0]!;
}

async function controllerFailover(cluster: Cluster, kazoos: readonly KazooSession[], cli: ZkCliSession, note: Note) {
  const before = await controllerSeen(kazoos);
  const active = await cluster.activeController();
  expect(before.id === active, `/controller says ${before.id}, the quorum is led by ${active}`);
  expect(
    (await cli.command('get /controller', /"brokerid":(\d+)/))[1] === `${active}`,
    'zkCli get /controller differs',
  );
  await kazoos[0]!.result('get', '/controller', { watch: true });
  const events = kazoos[0]!.events.length;
  const killed = performance.now();
  await cluster.kill9('controller', active);
  await until('/controller to change', fenceWithinMs, () => kazoos[0]!.events.length > events);
  note(`/controller changed ${Math.round(performance.now() - killed)} ms after kill -9 of the active controller`);
  const successor = await until('both shims to show the successor', fenceWithinMs, async () => {
    const now = await controllerSeen(kazoos).catch(() => undefined);
    return now !== undefined && now.id !== active ? now : undefined;
  });
  const leader = await cluster.activeController();
  expect(successor.id === leader, `/controller says ${successor.id}, the quorum is led by ${leader}`);
  expect(successor.epoch > before.epoch, `/controller_epoch went from ${before.epoch} to ${successor.epoch}`);
  const epoch = await cli.command('get /controller_epoch', /^(\d+)\s*$/m);
  expect(Number(epoch[1]) === successor.epoch, `zkCli get /controller_epoch: ${epoch[0]}`);
  cluster.restart('controller', active);
  note(`controller ${active} epoch ${before.epoch}, then ${successor.id} epoch ${successor.epoch}`);
}

/** The client addresses that a shim lists in `stat`. */
async function clientsOf(shim: string) {
  const response = await fourLetters(shim, 'stat');
  return [...response.matchAll(/^ *\/(\S+?)\[/gm)].map(([, client]) => client);
}

/** Starts a zkCli with both shims in its connect string, and reports which one it connected to. */
async function zkCliSomewhere(cluster: Cluster) {
  const addresses = shims(cluster);
  const before = new Set((await Promise.all(addresses.map(clientsOf))).flat());
  const cli = await startZkCli(addresses.join(','));
  // `stat` also lists its own connection, which is gone in the second call
  const at = await until('a shim to list a client that stays', 5_000, async () => {
    const first = await Promise.all(addresses.map(clientsOf));
    const second = await Promise.all(addresses.map(clientsOf));
    const stays = (each: number) =>
      second[each]!.some((client) => first[each]!.includes(client) && !before.has(client));
    return [0, 1].find(stays);
  });
  return { cli, at };
}

/** The shim a client is on dies together with a broker: the client moves, and sees that broker's death exactly once. */
async function shimDies(cluster: Cluster, note: Note) {
  const { cli, at } = await zkCliSomewhere(cluster);
  const victim = cluster.ids('zookeeper')[at]!;
  const addresses = shims(cluster);
  const kazoo = await startKazoo([addresses[at], addresses[1 - at]].join(','));
  try {
    await kazoo.result('follow', ids);
    const session = await kazoo.result('session');
    await cli.command(`ls -w ${ids}`, listed);
    await cli.command('get -w /cluster/id', /"version"/);
    await untilFastFencingAllowed(cluster);
    await cluster.kill9('zookeeper', victim);
    await cluster.kill9('broker', 2);
    const killed = performance.now();
    await until('zkCli to reach the other shim', 20_000, () => count(cli.states, 'SyncConnected') >= 2);
    note(`zkCli moved to the other shim after ${Math.round(performance.now() - killed)} ms`);
    await until('its watch to fire', fenceWithinMs, () => cli.events.length > 0);
    await until('kazoo to follow', fenceWithinMs, () => `${kazoo.followed.at(-1)?.followed}` === '1,3');
    expect(!cli.states.includes('Expired'), `zkCli's session expired: ${cli.states}`);
    expect(!kazoo.connections.includes('LOST'), `kazoo's session was lost: ${kazoo.connections}`);
    const resumed = await kazoo.result('session');
    expect(resumed === session, `kazoo's session ${session} became ${resumed}`);

    await cli.command(`ls -w ${ids}`, listed);
    expect(`${cli.events}` === childrenChanged, `after the move zkCli's watches fired ${cli.events}`);
    cluster.restart('zookeeper', victim);
    cluster.restart('broker', 2);
    await until('the watch armed on the other shim', returnWithinMs, () => cli.events.length > 1);
    await until('kazoo to follow', returnWithinMs, () => `${kazoo.followed.at(-1)?.followed}` === '1,2,3');
    expect(`${cli.events}` === `${childrenChanged},${childrenChanged}`, `zkCli's watches fired ${cli.events}`);
    note(`session ${session} moved; no event missed, none twice`);
  } finally {
    cli.kill();
    kazoo.kill();
  }
}

/** Checks on every shim that Kafka's znodes are read-only and all others are writable. */
async function writes(cluster: Cluster, kazoos: readonly KazooSession[]) {
  const denied = [
    ['create', '/brokers/ids/9'],
    ['set', '/controller'],
    ['delete', '/brokers/ids/1'],
  ] as const;
  for (const [op, path] of denied) {
    const { error } = await kazoos[0]!.request(op, path);
    expect(error === 'NoAuthError', `kazoo ${op} ${path} returned ${error}`);
  }
  const [one, other] = shims(cluster);
  const { code, text } = await zkCli(one!, 'create', '/mine', 'x');
  expect(code === 0 && /Created \/mine/.test(text), `zkCli create returned (exit ${code}):\n${text}`);
  await kazoos[1]!.result('sync', '/mine');
  expect((await kazoos[1]!.result('get', '/mine')) === 'x', 'the other shim does not have what was created');
  await kazoos[1]!.result('delete', '/mine');
  const gone = await zkCli(one!, 'create', '-e', '/fleeting', 'x');
  expect(gone.code === 0, `zkCli create -e returned (exit ${gone.code}):\n${gone.text}`);
  await until('an ephemeral znode to go with its session', 15_000, async () => {
    const { text: left } = await zkCli(other!, 'ls', '/');
    return !left.includes('fleeting');
  });
}

async function fourLetterWords(cluster: Cluster) {
  const shapes = {
    ruok: /^imok$/,
    isro: /^r[wo]$/,
    srvr: /^Zookeeper version: \d+\.\d+\.\d+[^\n]*, built on [\s\S]*^Zxid: 0x[0-9a-f]+$[\s\S]*^Mode: \w+$[\s\S]*^Node count: \d+$/m,
    stat: /^Zookeeper version: [\s\S]*^Clients:$[\s\S]*^Zxid: 0x[0-9a-f]+$/m,
    mntr: /^(zk_\w+\t[^\n]*\n)+$/,
    conf: /^clientPort=\d+$/m,
    envi: /^Environment:\nzookeeper\.version=/,
    cons: /^ \/[^\n]*sid=0x[0-9a-f]+,lop=[A-Z2]+,est=\d+,to=\d+,lcxid=0x[0-9a-f]+,lzxid=0x[0-9a-f]+,lresp=\d+,llat=\d+,minlat=\d+,avglat=\d+,maxlat=\d+\)$/m,
    dump: /^SessionTracker dump:\nGlobal Sessions\(\d+\):\n(0x[0-9a-f]+\t\d+ms\n)+ephemeral nodes dump:\n/,
    wchs: /^\d+ connections watching \d+ paths\nTotal watches:\d+\n$/,
  };
  for (const shim of shims(cluster))
    for (const [word, shape] of Object.entries(shapes)) {
      const response = await fourLetters(shim, word);
      expect(shape.test(response), `${word}: ${response}`);
    }
}

/** Every znode with its data and every field of its stat. */
async function tree(session: KazooSession, path = '/', into = new Map<string, string>()) {
  const data = await session.request('get', path);
  const { result: children, stat } = await session.request('children', path);
  into.set(path, JSON.stringify({ data: data.result, stat }));
  for (const child of children!) await tree(session, `${path === '/' ? '' : path}/${child}`, into);
  return into;
}

/** Both shims show the same tree: same data, zxids, versions, times. */
async function shimsAgree(kazoos: readonly KazooSession[], note: Note) {
  const differences = await until('both shims to show the same tree', 10_000, async () => {
    const one = await tree(kazoos[0]!);
    const other = await tree(kazoos[1]!);
    const paths = new Set([...one.keys(), ...other.keys()]);
    const unequal = [...paths].filter((path) => one.get(path) !== other.get(path));
    return unequal.length === 0 ? { size: paths.size } : undefined;
  });
  note(`${differences.size} znodes with equal data and stats on both shims`);
}

export async function run(note: Note) {
  const cluster = await startCluster({
    shims: 2,
    set: [`broker.session.timeout.ms=${sessionTimeoutMs}`, 'zookeeper.4lw.commands.whitelist=*'],
  });
  const open: { kill: () => unknown }[] = [];
  const opened = <Session extends { kill: () => unknown }>(session: Session) => (open.push(session), session);
  try {
    const kazoos = [];
    for (const shim of shims(cluster)) kazoos.push(opened(await startKazoo(shim)));
    const cli = opened(await startZkCli(shims(cluster)[0]!));
    await brokersSeen(cluster);
    await killAndReturn(cluster, kazoos, cli, note);
    await controllerFailover(cluster, kazoos, cli, note);
    await fourLetterWords(cluster);
    await writes(cluster, kazoos);
    await shimsAgree(kazoos, note);
    for (const session of open.splice(0)) session.kill();
    await shimDies(cluster, note);
  } finally {
    for (const session of open) session.kill();
    await cluster.stop();
  }
}
