import { attachZookeeperSessionRpc, renewZookeeperSessionsRpc } from '@milena/cluster-protocol';
import { noZnodes } from '@milena/metadata';
import type { CallOrigin } from '@milena/platform';
import type { AttachedSession } from '@milena/zookeeper';
import { bodyOf, readServerPacket, requestPacket } from '@milena/zookeeper/testing';
import { TestCluster } from './test-cluster';

/** Flags of created znodes. */
export const FLAGS = { ephemeral: 1, sequential: 2, ephemeralSequential: 3 } as const;

/** A request packet that creates a znode. */
export const create = (path: string, flags = 0): Buffer => requestPacket(1, 'create', bodyOf.create(path, flags));
/** A request packet that creates a container znode. */
export const createContainer = (path: string): Buffer => requestPacket(1, 'createContainer', bodyOf.create(path, 4));
/** A request packet that creates a TTL znode. */
export const createTtl = (path: string, ttlMs: number): Buffer =>
  requestPacket(1, 'createTtl', bodyOf.create(path, 5, { ttlMs }));
/** A request packet that sets a znode's data, at any version. */
export const setData = (path: string, data = Buffer.alloc(0)): Buffer =>
  requestPacket(1, 'setData', bodyOf.data(path, data));
/** A request packet that deletes a znode, at any version. */
export const remove = (path: string): Buffer => requestPacket(1, 'delete', bodyOf.version(path, -1));

/** Controllers 101 and 102, of which 101 is the active one. */
export async function ledBy101(config: Readonly<Record<string, string>> = {}): Promise<TestCluster> {
  const cluster = new TestCluster([101, 102], config);
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  return cluster;
}

/** The paths of the znodes that clients created, in a standby's committed image. */
export function clientPaths(cluster: TestCluster, nodeId = 102): readonly string[] {
  const { znodes } = cluster.controller(nodeId).committedImage();
  return [...znodes.paths()].filter((path) => noZnodes.znode(path) === undefined).sort();
}

/** A ZooKeeper client that sends the controller RPCs which a shim would send for it. */
export class TestClient {
  session: AttachedSession = { sessionId: 0, attachment: 0 };

  constructor(
    private readonly cluster: TestCluster,
    private readonly timeoutMs = 4_000,
  ) {}

  /** A client with a session created by controller 101. */
  static async of(cluster: TestCluster, timeoutMs?: number): Promise<TestClient> {
    const client = new TestClient(cluster, timeoutMs);
    await client.attach(101);
    return client;
  }

  /** Creates a session, or resumes that of another client. */
  async attach(nodeId: number, former?: TestClient, origin?: CallOrigin) {
    const request = {
      timeoutMs: this.timeoutMs,
      ...(former === undefined ? {} : { sessionId: former.session.sessionId }),
    };
    const response = await this.cluster.time.resolve(
      this.cluster.send(nodeId, attachZookeeperSessionRpc, request, origin),
    );
    if ('response' in response && response.response.session !== undefined) this.session = response.response.session;
    return response;
  }

  /** Sends write requests without advancing the time. */
  send(nodeId: number, packets: readonly Buffer[], origin?: CallOrigin) {
    const clients = [{ session: this.session, identities: [], packets }];
    return this.cluster.writeZnodes(nodeId, { clients }, origin);
  }

  /** Sends write requests and returns their error codes, or the reason why there was no reply. */
  async write(nodeId: number, ...packets: readonly Buffer[]): Promise<readonly number[] | string> {
    const response = await this.cluster.time.resolve(this.send(nodeId, packets));
    if ('failed' in response) return response.failed;
    const [own] = response.response.clients;
    if (own?.sessionState !== 'live') return own?.sessionState ?? 'no response';
    return own.packets.map((packet) => {
      const reply = readServerPacket(packet);
      return reply.kind === 'reply' ? reply.error : NaN;
    });
  }

  /** Renews the session. Returns whether this client still owns it, or the error name. */
  async renew(nodeId: number): Promise<boolean | string> {
    const response = await this.cluster.call(nodeId, renewZookeeperSessionsRpc, [this.session]);
    return 'failed' in response ? response.failed : response.response.length === 0;
  }
}
