import { bodyOf, readChildren, readData, readStat } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

const NO_NODE = -101;
const NO_AUTH = -102;

describe('requests', () => {
  it('are served from the tree, with the latest zxid', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    const children = client.request('getChildren', bodyOf.watchable('/brokers/ids'));
    expect([children.zxid, readChildren(children.body)]).toEqual([fixture.cluster.zxid, ['1', '2']]);
    const { data, stat } = readData(client.request('getData', bodyOf.watchable('/controller')).body);
    expect(JSON.parse(String(data))).toMatchObject({ version: 2, brokerid: 101, kraftControllerEpoch: 1 });
    expect(stat).toMatchObject({ czxid: 1, dataLength: data?.length, ephemeralOwner: 0n });
    const exists = client.request('exists', bodyOf.watchable('/brokers/ids/1'));
    expect(readStat(exists.body).ephemeralOwner).not.toBe(0n);
    expect(client.request('getData', bodyOf.watchable('/nowhere')).error).toBe(NO_NODE);
    expect(client.request('getChildren2', bodyOf.watchable('/a/')).error).toBe(NO_NODE);
  });

  it("that would change Kafka's metadata are rejected, and so is reconfig", async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    expect((await client.write('create', bodyOf.create('/brokers/ids/9'))).error).toBe(NO_AUTH);
    expect((await client.write('delete', bodyOf.version('/controller', -1))).error).toBe(NO_AUTH);
    expect(client.request('reconfig').error).toBe(-123);
  });

  it('of type multiRead are served only up to a response size limit', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    fixture.cluster.topic('wide', 2_000);
    const read = { operation: 'getData', path: '/brokers/topics/wide', watch: false } as const;
    const one = client.request('getData', bodyOf.watchable(read.path)).body.remaining;
    const { body } = client.request('multiRead', bodyOf.reads(Array.from({ length: 10_000 }, () => read)));
    expect(body.remaining).toBeGreaterThan(10 * one);
    expect(body.remaining).toBeLessThan(8 * 1024 * 1024);
    const last = body.bytes(body.remaining).subarray(-9 - 13);
    expect(last.toString('hex')).toBe('ffffffff00ffffff81ffffff81' + 'ffffffff01ffffffff');
  });

  it('that are unknown or malformed get an error and leave the connection open', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    for (const id of [20, -10, 0, 77]) expect(client.request(id).error).toBe(-6);
    expect(client.request('getData').error).toBe(-5);
    expect(client.request('addWatch', bodyOf.version('/', 9)).error).toBe(-5);
    expect(client.request('addWatch', bodyOf.version('nowhere', 0)).error).toBe(-8);
    expect(client.request('ping', undefined, -2)).toMatchObject({ xid: -2, error: 0 });
    expect(client.isClosed).toBe(false);
  });

  it('of type auth add an identity or close the connection', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    expect(client.request('auth', bodyOf.auth('digest', 'ann:secret'), -4)).toMatchObject({
      xid: -4,
      zxid: 0,
      error: 0,
    });
    const { body } = client.request('whoAmI');
    expect(body.int32()).toBe(2);
    expect(body.bytes(body.remaining).toString('latin1')).toMatch(/ip.*10\.0\.0\.1.*digest.*ann$/s);
    expect(client.request('auth', bodyOf.auth('x509', 'CN=me'), -4)).toMatchObject({ error: -115 });
    expect(client.isClosed).toBe(true);
  });

  it('of type auth accept a long password but not a long user name', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    expect(client.request('auth', bodyOf.auth('digest', `ann:${'s'.repeat(100_000)}`), -4).error).toBe(0);
    expect(client.request('auth', bodyOf.auth('digest', `${'n'.repeat(100_000)}:s`), -4).error).toBe(-115);
    expect(client.isClosed).toBe(true);
  });

  it("of type sync wait for the controller's committed offset, and block later requests", async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    fixture.hold();
    fixture.cluster.fence(1);
    client.send('sync', bodyOf.path('/'));
    client.send('exists', bodyOf.watchable('/brokers/ids/1'));
    await fixture.time.advance(100);
    expect(client.takeReceived()).toEqual([]);
    fixture.release();
    await fixture.time.settle();
    const { zxid } = fixture.cluster;
    expect(client.takeReceived()).toEqual([`reply 1 zxid ${zxid} error 0`, `reply 2 zxid ${zxid} error ${NO_NODE}`]);
  });

  it('of type sync wait a third of the session timeout in total, then close the connection', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected({ timeoutMs: 6_000 });
    fixture.hold();
    fixture.cluster.fence(1);
    fixture.cluster.responseDelayMs = 300;
    client.send('sync', bodyOf.path('/'));
    await fixture.time.advance(1_900);
    expect([client.replies(), client.isClosed]).toEqual([[], false]);
    await fixture.time.advance(200);
    expect([client.replies(), client.isClosed]).toEqual([[], true]);
  });

  it('of type sync are retried during a controller failover', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    fixture.cluster.isReachable = false;
    client.send('sync', bodyOf.path('/'));
    await fixture.time.advance(500);
    expect(client.replies()).toEqual([]);
    fixture.cluster.isReachable = true;
    await fixture.time.advance(100);
    expect(client.replies()).toMatchObject([{ error: 0 }]);
  });
});

describe('four-letter words', () => {
  it('return the formats that tools parse', async () => {
    const fixture = await ShimFixture.started();
    await fixture.connected();
    expect(fixture.server.runFourLetterWord('ruok')).toBe('imok');
    expect(fixture.server.runFourLetterWord('isro')).toBe('rw');
    expect(fixture.server.runFourLetterWord('srvr')).toMatch(
      /^Zookeeper version: 3\.8\.4-test, built on .*\nLatency min\/avg\/max: \d+\/[\d.]+\/\d+\nReceived: 1\nSent: 1\nConnections: 1\nOutstanding: 0\nZxid: 0x5\nMode: observer\nNode count: \d+\n$/,
    );
    expect(fixture.server.runFourLetterWord('stat')).toContain(
      '\nClients:\n /10.0.0.1:1[1](queued=0,recved=1,sent=1)\n\nLatency',
    );
    expect(fixture.server.runFourLetterWord('mntr')).toContain('zk_version\t3.8.4-test, built on');
    expect(fixture.server.runFourLetterWord('mntr')).toContain('\nzk_ephemerals_count\t2\n');
    expect(fixture.server.runFourLetterWord('conf')).toBe('clientPort=2181\ntickTime=500\n');
    expect(fixture.server.runFourLetterWord('envi')).toMatch(/^Environment:\nzookeeper\.version=3\.8\.4-test/);
    expect(fixture.server.runFourLetterWord('hash')).toBe('hash is not executed because it is not in the whitelist.\n');
  });

  it('list sessions, their ephemeral znodes and their watches', async () => {
    const fixture = await ShimFixture.started();
    const client = fixture.client();
    const id = `0x${(await client.connect())?.sessionId.toString(16)}`;
    await client.write('create', bodyOf.create('/mine', 1));
    client.watch('getData', '/mine');
    client.watch('getChildren', '/mine');
    client.watch('getChildren', '/');
    expect(fixture.server.runFourLetterWord('cons')).toContain(
      ` /10.0.0.1:1[1](queued=0,recved=5,sent=5,sid=${id},lop=GETC,`,
    );
    expect(fixture.server.runFourLetterWord('dump')).toMatch(
      new RegExp(
        `^SessionTracker dump:\nGlobal Sessions\\(1\\):\n${id}\t6000ms\n` +
          `ephemeral nodes dump:\nSessions with Ephemerals \\(3\\):\n[^]*\n${id}:\n\t/mine\n$`,
      ),
    );
    expect(fixture.server.runFourLetterWord('wchs')).toBe('1 connections watching 2 paths\nTotal watches:3\n');
    expect(fixture.server.runFourLetterWord('wchp')).toBe(`/mine\n\t${id}\n/\n\t${id}\n`);
    expect(fixture.server.runFourLetterWord('wchc')).toBe(`${id}\n\t/mine\n\t/\n`);
  });

  it('report that the shim is not serving', () => {
    const fixture = new ShimFixture();
    expect(fixture.server.runFourLetterWord('srvr')).toBe(
      'This ZooKeeper instance is not currently serving requests\n',
    );
    expect([fixture.server.runFourLetterWord('ruok'), fixture.server.runFourLetterWord('isro')]).toEqual([
      'imok',
      'null',
    ]);
  });
});
