import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { callTo, CREATOR_ACL, parseConnectString, READ_ONLY_ACL, type ClientCredentials } from '@milena/zookeeper';
import { pipelineCalls, openZookeeperSession, type ZookeeperSession } from '@milena/zookeeper-driver';
import { createPacketConnector } from '@milena/packet-sockets';
import { LocalCluster } from './local-cluster';

const { random, ...platform } = createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter });

describe("Milena's ZooKeeper client against Milena's shims", () => {
  const cluster = new LocalCluster();
  const sessions: ZookeeperSession[] = [];
  beforeAll(() => cluster.startController());
  afterEach(() => Promise.all(sessions.splice(0).map((session) => session.close())));
  afterAll(async () => {
    await cluster.stop();
    expect(cluster.fatal).toEqual([]);
  });

  function open(
    text: string,
    reported: string[] = [],
    credentials: readonly ClientCredentials[] = [],
  ): ZookeeperSession {
    const address = parseConnectString(text);
    if (!address.ok) throw new Error(address.error.message);
    const session = openZookeeperSession({
      // Try the servers in the listed order.
      platform: { ...platform, random: { ...random, below: () => 0 } },
      connector: createPacketConnector(),
      address: address.value,
      timeoutMs: 40_000,
      credentials,
      onWatchEvent: ({ type, path }) => reported.push(`${type} ${path}`),
      onEnded: (why) => reported.push(why),
    });
    sessions.push(session);
    return session;
  }

  it('resumes its session on another shim and misses no events', async () => {
    const first = await cluster.startShim(301);
    const second = await cluster.startShim(302);
    const reported: string[] = [];
    const root = open(second.address);
    expect(await root.request(callTo.create('/kafka'))).toMatchObject({ ok: true });
    const session = open(`127.0.0.1:1,${first.address},${second.address}/kafka`, reported);
    await session.request(callTo.create('/controller', Buffer.from('1'), { isEphemeral: true }));
    await session.request(callTo.getChildren('/', { watch: true }));
    await Promise.all([first.shim.stop(), root.request(callTo.create('/kafka/topic'))]);
    expect(await session.request(callTo.getData('/controller'))).toMatchObject({
      value: { data: Buffer.from('1'), stat: { ephemeralOwner: session.id } },
    });
    expect(reported).toEqual(['NodeChildrenChanged /']);
    await session.close();
    expect(await root.request(callTo.exists('/kafka/controller'))).toEqual({ ok: true, value: undefined });
  });

  it('sets ACLs on the znodes that it creates, and applies a multi atomically', async () => {
    const { address } = await cluster.startShim(303);
    const ann = open(address, [], [{ scheme: 'digest', credentials: Buffer.from('ann:secret') }]);
    const eve = open(address);
    const acl = [...CREATOR_ACL, ...READ_ONLY_ACL];
    await ann.request(callTo.create('/epoch', Buffer.from('1'), { acl }));
    expect(await eve.request(callTo.setData('/epoch', Buffer.from('2')))).toEqual({ ok: false, error: 'NoAuth' });
    const claim = (version: number) =>
      ann.request(callTo.multi([callTo.create('/claim'), callTo.setData('/epoch', Buffer.from('2'), version)]));
    expect(await claim(7)).toEqual({ ok: false, error: 'BadVersion', step: 1 });
    expect(await claim(0)).toMatchObject({ ok: true, value: [{ path: '/claim' }, { version: 1 }] });
    expect(await ann.request(callTo.setAcl('/epoch', CREATOR_ACL))).toMatchObject({ value: { aversion: 1 } });
    expect(await eve.request(callTo.getData('/epoch'))).toEqual({ ok: false, error: 'NoAuth' });
  });

  it('reads thousands of znodes in one pipeline', async () => {
    const { address } = await cluster.startShim(304);
    const session = open(address);
    const paths = Array.from({ length: 3_000 }, (_, index) => `/partition-${index}`);
    for (let from = 0; from < paths.length; from += 500) {
      const steps = paths.slice(from, from + 500).map((path) => callTo.create(path, Buffer.from(path)));
      expect(await session.request(callTo.multi(steps))).toMatchObject({ ok: true });
    }
    const texts: string[] = [];
    const calls = paths.map((path) => callTo.getData(path));
    for await (const response of pipelineCalls(session, calls))
      texts.push(response.ok ? `${response.value.data}` : response.error);
    expect(texts).toEqual(paths);
  });
});
