import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { loadConfig } from '@milena/config';
import { encodeMetadataRecord, METADATA_VERSION_MIN, type MetadataRecord } from '@milena/metadata';
import { ZERO_UUID } from '@milena/model';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform, reservePort } from '@milena/platform-node';
import { createRaftDriver, formatStorage, ownMetaProperties, type RaftDriver } from '@milena/raft-driver';
import { createGrpcConnector, createGrpcServer, type GrpcServer } from '@milena/rpc';
import { BARE_SERVER, checkGrpcHealth } from '@milena/rpc/testing';
import { bodyOf, readChildren, parseConnectResponse, readServerPacket } from '@milena/zookeeper/testing';
import { SocketClient } from './socket-client';
import { ZookeeperProcess } from '../src/zookeeper-process';

const HOST = '127.0.0.1';
const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
const outputs = { logger: silentLogger, tracer: noTracer, meter: noMeter };

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = performance.now() + 30_000;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error('did not come true');
    await delay(10);
  }
}

/** A single-voter quorum that appends the records that the spec supplies. */
interface Quorum {
  readonly driver: RaftDriver;
  readonly server: GrpcServer;
  /** Resolves once the records are committed; only then must they become visible. */
  append(records: readonly MetadataRecord[]): Promise<void>;
}

describe('a shim process', () => {
  let dir: string;
  let controllerPort: number;
  const shims: ZookeeperProcess[] = [];
  const clients: SocketClient[] = [];
  const fatal: unknown[] = [];
  let quorum: Quorum | undefined;

  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'milena-shim-'));
    controllerPort = await reservePort();
  });
  afterEach(async () => {
    for (const client of clients.splice(0)) client.destroy();
    for (const shim of shims.splice(0)) await shim.stop();
    await quorum?.driver.stop();
    await quorum?.server.stop(0);
    quorum = undefined;
    rmSync(dir, { recursive: true });
    expect(fatal.splice(0)).toEqual([]);
  });

  async function startQuorum(): Promise<Quorum> {
    const platform = createNodePlatform(outputs);
    const logDir = join(dir, 'controller');
    await formatStorage({
      platform,
      logDirs: [logDir],
      metadataLogDir: logDir,
      clusterId: CLUSTER_ID,
      nodeId: 101,
      voters: { kind: 'none' },
    });
    const server = createGrpcServer({ ...BARE_SERVER, host: HOST, port: controllerPort, ...outputs });
    const driver = createRaftDriver({
      ...ownMetaProperties(platform.disk, logDir, { nodeId: 101, configFile: undefined }),
      platform,
      role: 'voter',
      logDir,
      connector: createGrpcConnector({ ...outputs, tls: undefined }),
      serviceHost: server,
      endpoint: { host: HOST, port: controllerPort },
      staticVoters: [{ id: 101, endpoint: { host: HOST, port: controllerPort } }],
      onFatal: (error) => fatal.push(error),
      voterAccess: undefined,
    });
    let epoch = -1;
    driver.subscribe({
      onSnapshot() {},
      onCommitted() {},
      onLeader: (leading) => (epoch = leading),
      onLeaderChange() {},
      onResigned() {},
      onCommittedLeaderChange() {},
      onDelivered() {},
      onLocalReplayDone: undefined,
      onElection() {},
      onReplicaLost() {},
    });
    await server.start();
    await driver.start();
    await until(() => epoch >= 0);
    const append = async (records: readonly MetadataRecord[]): Promise<void> => {
      const appended = driver.append(epoch, records.map(encodeMetadataRecord));
      if (!appended.ok) throw new Error(appended.error.message);
      const { lastOffset } = appended.value;
      await until(() => (driver.highWatermark() ?? 0) > lastOffset);
    };
    await append([{ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: METADATA_VERSION_MIN }]);
    quorum = { driver, server, append };
    return quorum;
  }

  async function startShim(
    nodeId: number,
  ): Promise<{ readonly shim: ZookeeperProcess; readonly port: number; grpc: number }> {
    const port = await reservePort();
    const grpc = await reservePort();
    const file = join(dir, `shim-${nodeId}.properties`);
    const texts = {
      'process.roles': 'zookeeper',
      'node.id': nodeId,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': `${HOST}:${controllerPort}`,
      'zookeeper.listeners': `ZOOKEEPER://${HOST}:${port},GRPC://${HOST}:${grpc}`,
      'log.dirs': join(dir, `shim-${nodeId}`),
    };
    writeFileSync(
      file,
      Object.entries(texts)
        .map(([key, text]) => `${key}=${text}`)
        .join('\n'),
    );
    const loaded = loadConfig({ file, environment: {}, hostname: 'h' });
    if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
    const shim = new ZookeeperProcess({ config: loaded.config, outputs, onFatal: (error) => fatal.push(error) });
    shims.push(shim);
    await shim.start();
    return { shim, port, grpc };
  }

  async function dial(port: number): Promise<SocketClient> {
    const client = await SocketClient.dial(HOST, port);
    clients.push(client);
    return client;
  }

  it('stays up as NOT_SERVING without a quorum, and still stops cleanly', async () => {
    const { shim, port, grpc } = await startShim(301);
    expect([shim.isReady(), await checkGrpcHealth(grpc)]).toEqual([false, 'NOT_SERVING']);
    expect(shim.whyNotReady()).toBe('no controller has responded yet');
    expect(await (await dial(port)).word('ruok')).toBe('imok');
    expect(await (await dial(port)).word('srvr')).toBe('This ZooKeeper instance is not currently serving requests\n');
    const client = await dial(port);
    client.connect({});
    expect(await client.packet()).toBeUndefined();
  });

  it('reports brokers joining and leaving, also to a client that moved from another shim', async () => {
    const { append } = await startQuorum();
    const first = await startShim(301);
    const second = await startShim(302);
    await until(() => first.shim.isReady() && second.shim.isReady());
    expect(await checkGrpcHealth(first.grpc)).toBe('SERVING');
    await append([registration(1)]);
    const client = await dial(first.port);
    client.connect({});
    expect(parseConnectResponse((await client.packet())!)).toMatchObject({ timeoutMs: 6_000 });
    client.request(1, 'sync', bodyOf.path('/'));
    client.request(2, 'getChildren', bodyOf.watchable('/brokers/ids', true));
    expect(readServerPacket((await client.packet())!)).toMatchObject({ kind: 'reply', xid: 1, error: 0 });
    const reply = readServerPacket((await client.packet())!);
    if (reply.kind !== 'reply') throw new Error('a reply was expected');
    expect(readChildren(reply.body)).toEqual(['1']);
    client.destroy();
    await append([registration(2)]);
    const moved = await dial(second.port);
    moved.connect({ lastZxidSeen: BigInt(reply.zxid) });
    expect(parseConnectResponse((await moved.packet())!)).toMatchObject({ timeoutMs: 6_000 });
    moved.request(3, 'sync', bodyOf.path('/'));
    moved.request(-8, 'setWatches', bodyOf.setWatches(reply.zxid, { child: ['/brokers/ids'] }));
    expect(readServerPacket((await moved.packet())!)).toMatchObject({ xid: 3, error: 0 });
    expect(readServerPacket((await moved.packet())!)).toMatchObject({
      event: { type: 'NodeChildrenChanged', path: '/brokers/ids' },
    });
    expect(readServerPacket((await moved.packet())!)).toMatchObject({ xid: -8, error: 0 });
  });

  it('serves read-only sessions from its own disk after a restart without a quorum', async () => {
    const { append, driver } = await startQuorum();
    await append([registration(1)]);
    const first = await startShim(301);
    await until(() => first.shim.isReady());
    await first.shim.stop();
    shims.pop();
    await driver.stop();
    const { port, shim } = await startShim(301);
    await until(async () => (await (await dial(port)).word('isro')) === 'ro');
    const strict = await dial(port);
    const client = await dial(port);
    strict.connect({});
    expect([await strict.packet(), shim.isReady()]).toEqual([undefined, false]);
    client.connect({ readOnly: true });
    expect(parseConnectResponse((await client.packet())!)).toMatchObject({ readOnly: true });
    client.request(1, 'exists', bodyOf.watchable('/brokers/ids/1'));
    expect(readServerPacket((await client.packet())!)).toMatchObject({ xid: 1, error: 0 });
  });

  it('names the port that is already in use', async () => {
    const { port, shim } = await startShim(301);
    await shim.stop();
    const squatter = createServer().listen(port, HOST);
    const again = new ZookeeperProcess({
      config: shimConfig(join(dir, 'shim-301.properties')),
      outputs,
      onFatal: (error) => fatal.push(error),
    });
    await expect(again.start()).rejects.toThrow(`${HOST}:${port}: the port is already in use`);
    await again.stop();
    squatter.close();
  });
});

function shimConfig(file: string) {
  const loaded = loadConfig({ file, environment: {}, hostname: 'h' });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  return loaded.config;
}

function registration(brokerId: number): MetadataRecord {
  return {
    type: 'RegisterBrokerRecord',
    brokerId,
    incarnationId: ZERO_UUID,
    listeners: [{ name: 'PLAINTEXT', host: 'h', port: 9092, securityProtocol: 'PLAINTEXT' }],
    features: [],
    fenced: false,
    inControlledShutdown: false,
    logDirectories: [],
  };
}
