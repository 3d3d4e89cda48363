import { brokerHeartbeatRpc, createTopicsRpc, registerBrokerRpc } from '@milena/cluster-protocol';
import { encodeMetadataRecord, decodeMetadataRecord } from '@milena/metadata';
import { imageDigest } from '@milena/metadata/testing';
import { offset } from '@milena/model';
import { COMMIT_DELAY_MS } from './testing/fake-quorum';
import { id, registration, SESSION_TIMEOUT_MS, TestCluster, topicRequest } from './testing/test-cluster';

async function ledBy101(brokers: readonly number[] = []): Promise<TestCluster> {
  const cluster = new TestCluster();
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  for (const brokerId of brokers) await cluster.startBroker(101, brokerId);
  return cluster;
}

function fencedIn(cluster: TestCluster, brokerId: number): boolean | undefined {
  return cluster.controller(101).committedImage().broker(brokerId)?.fenced;
}

/** Heartbeats of brokers, one a second each. */
async function beat(cluster: TestCluster, nodeId: number, brokerIds: readonly number[], seconds: number) {
  for (let second = 0; second < seconds; second++) {
    for (const brokerId of brokerIds) await cluster.heartbeat(nodeId, brokerId);
    await cluster.time.advance(1000);
  }
}

describe('the first active controller', () => {
  it('writes the feature levels of the cluster, once', async () => {
    const cluster = await ledBy101();
    const standby = cluster.controller(102);
    expect(standby.committedImage().featureLevel('metadata.version')).toBeGreaterThan(0);
    expect(standby.committedImage().featureLevel('kraft.version')).toBe(1);
    const written = cluster.quorum.batches.length;
    cluster.quorum.elect(102);
    await cluster.time.advance(10);
    const since = cluster.quorum.batches.slice(written).flatMap(({ records }) => records);
    expect(since.map((value) => decodeMetadataRecord(value).type)).toEqual(['RegisterControllerRecord']);
  });

  it('raises the metadata.version of an early cluster before it writes anything else', async () => {
    const cluster = new TestCluster();
    const level = { type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 29 } as const;
    cluster.quorum.load({ offset: offset(1), epoch: 0 }, [Buffer.from(encodeMetadataRecord(level))]);
    cluster.quorum.elect(101);
    await cluster.time.advance(10);
    const [first] = cluster.quorum.batches.flatMap(({ records }) => records);
    expect(decodeMetadataRecord(first!)).toEqual({ ...level, featureLevel: 31 });
  });
});

describe('a standby', () => {
  it('returns NOT_CONTROLLER and has the same metadata as the active controller', async () => {
    const cluster = await ledBy101([1]);
    expect(await cluster.createTopic(102, 'orders')).toEqual({ failed: 'NOT_CONTROLLER' });
    await cluster.createTopic(101, 'orders');
    const digests = [101, 102].map((nodeId) => imageDigest(cluster.controller(nodeId).committedImage()));
    expect(digests[0]).toBe(digests[1]);
    expect([cluster.controller(101).isActive(), cluster.controller(102).isActive()]).toEqual([true, false]);
    expect([cluster.controller(102).isReady(), new TestCluster().controller(102).isReady()]).toEqual([true, false]);
  });

  it('is ready once it has caught up, and stays so', async () => {
    const cluster = new TestCluster();
    cluster.quorum.behind.add(102);
    cluster.quorum.elect(101);
    await cluster.time.advance(10);
    await cluster.startBroker(101, 1);
    const standby = cluster.controller(102);
    const readyAfter = async (topic: string) => {
      await cluster.createTopic(101, topic);
      return standby.isReady();
    };
    expect(await readyAfter('unseen')).toBe(false);
    cluster.quorum.behind.clear();
    expect(await readyAfter('seen')).toBe(true);
    cluster.quorum.behind.add(102);
    expect(await readyAfter('late')).toBe(true);
  });

  it('ignores the loss of a replica, and becomes active when it leads', async () => {
    const cluster = await ledBy101([1]);
    cluster.quorum.elect(102);
    await cluster.time.advance(10);
    cluster.brokers.get(1)!.process.crash();
    cluster.quorum.lose(1, 'reset', 101);
    await cluster.time.advance(500);
    expect(fencedIn(cluster, 1)).toBe(false);
    expect(await cluster.createTopic(102, 'orders')).toMatchObject({
      response: { topics: [{ result: { ok: true } }] },
    });
  });
});

describe('registration', () => {
  it('returns the offset of the record, and the first heartbeat unfences the broker', async () => {
    const cluster = await ledBy101([1]);
    const broker = cluster.controller(101).committedImage().broker(1);
    expect(broker).toMatchObject({ fenced: false, epoch: cluster.brokers.get(1)!.epoch });
    expect(cluster.quorum.batches.some(({ baseOffset }) => baseOffset === broker?.epoch)).toBe(true);
  });

  it('rejects a second broker with a live id and another disk, and names the holder of the id', async () => {
    const cluster = await ledBy101([1]);
    const other = registration(1, { incarnationId: id(9), logDirectories: [id(8)] });
    const response = await cluster.call(101, registerBrokerRpc, other);
    expect(response).toMatchObject({
      response: {
        error: {
          code: 'DUPLICATE_BROKER_REGISTRATION',
          message: 'broker id 1 is held by a live broker at broker1:9094 with other log directories',
        },
      },
    });
  });

  it('starts the session of a broker, which holds its id while it is still fenced', async () => {
    const cluster = await ledBy101();
    await cluster.call(101, registerBrokerRpc, registration(1));
    const other = registration(1, { incarnationId: id(9), logDirectories: [id(8)] });
    expect(await cluster.call(101, registerBrokerRpc, other)).toMatchObject({
      response: { error: { code: 'DUPLICATE_BROKER_REGISTRATION' } },
    });
    await cluster.time.advance(SESSION_TIMEOUT_MS);
    expect(await cluster.call(101, registerBrokerRpc, other)).toMatchObject({ response: { ok: true } });
  });
});

describe('a response', () => {
  it('is sent only after the records are committed', async () => {
    const cluster = await ledBy101([1]);
    cluster.quorum.autoCommit = false;
    let response: unknown;
    void cluster.send(101, createTopicsRpc, topicRequest('orders')).then((value) => (response = value));
    await cluster.time.advance(500);
    expect(response).toBeUndefined();
    expect(cluster.controller(101).latestImage().topicByName('orders')).toBeDefined();
    expect(cluster.controller(101).committedImage().topicByName('orders')).toBeUndefined();
    cluster.quorum.commitAll();
    await cluster.time.advance(10);
    const metadataOffset = cluster.quorum.committedEnd - 1;
    expect(response).toMatchObject({
      response: { topics: [{ name: 'orders', result: { ok: true } }], metadataOffset },
    });
  });

  it('reports an unknown outcome when leadership is lost, and the uncommitted change is discarded', async () => {
    const cluster = await ledBy101([1]);
    cluster.quorum.autoCommit = false;
    const lost = cluster.send(101, createTopicsRpc, topicRequest('orders'));
    await cluster.time.advance(10);
    cluster.quorum.elect(102, { keepTail: false });
    expect(await cluster.time.resolve(lost)).toEqual({ failed: 'REQUEST_TIMED_OUT' });
    cluster.quorum.autoCommit = true;
    expect(cluster.controller(101).latestImage().topicByName('orders')).toBeUndefined();
    expect(await cluster.createTopic(102, 'orders')).toMatchObject({
      response: { topics: [{ result: { ok: true } }] },
    });
  });

  it('is INVALID_REQUEST for a malformed request', async () => {
    const cluster = await ledBy101();
    const response = cluster.sendBytes(101, createTopicsRpc.method, Buffer.from([0x0a, 0x7f]));
    expect(await cluster.time.resolve(response)).toEqual({ failed: 'INVALID_REQUEST' });
    expect(cluster.fatal).toEqual([]);
  });

  it('is an error, and onFatal is called, when an invariant breaks', async () => {
    const cluster = await ledBy101();
    cluster.quorum.nextOffset = 0;
    expect(await cluster.call(101, registerBrokerRpc, registration(1))).toEqual({ failed: 'UNKNOWN_SERVER_ERROR' });
    expect(cluster.fatal).toHaveLength(1);
  });
});

describe('a broker that stops sending heartbeats', () => {
  it('is fenced when its session expires, and its leaderships move', async () => {
    const cluster = await ledBy101([1, 2]);
    await cluster.createTopic(101, 'orders', 2);
    const leader = cluster.controller(101).latestImage().topicByName('orders')!.partition(0)!.leader;
    const other = 3 - leader;
    await beat(cluster, 101, [other], SESSION_TIMEOUT_MS / 1000 + 1);
    const image = cluster.controller(102).committedImage();
    expect([image.broker(leader)?.fenced, image.broker(other)?.fenced]).toEqual([true, false]);
    expect(image.topicByName('orders')?.partition(0)).toMatchObject({ leader: other, isr: [other], leaderEpoch: 1 });
  });

  it('is unfenced by its next heartbeat', async () => {
    const cluster = await ledBy101([1]);
    await cluster.time.advance(SESSION_TIMEOUT_MS + 500);
    expect(fencedIn(cluster, 1)).toBe(true);
    await cluster.heartbeat(101, 1);
    expect(fencedIn(cluster, 1)).toBe(false);
  });

  it('is not fenced while its heartbeats wait for a commit', async () => {
    const cluster = await ledBy101([1]);
    cluster.quorum.autoCommit = false;
    void cluster.send(101, createTopicsRpc, topicRequest('orders'));
    for (let second = 0; second < 6; second++) {
      void cluster.send(101, brokerHeartbeatRpc, cluster.heartbeatOf(1));
      await cluster.time.advance(1000);
    }
    expect(cluster.controller(101).latestImage().broker(1)?.fenced).toBe(false);
  });
});

describe('a broker whose stream breaks', () => {
  /** Broker 1 of two loses its stream, after a heartbeat with or without its consent to fast fencing. */
  async function lost(reason: 'reset' | 'timeout', { hasConsented }: { readonly hasConsented: boolean }) {
    const cluster = await ledBy101([1, 2]);
    const consent = hasConsented ? { fastFencingControllerEpoch: cluster.quorum.leader.epoch } : {};
    await cluster.heartbeat(101, 1, { sequence: 1, ...consent });
    cluster.brokers.get(1)!.process.crash();
    cluster.quorum.lose(1, reason);
    return cluster;
  }

  it('is fenced after a tenth of the fast fencing timeout if it has consented', async () => {
    const cluster = await lost('reset', { hasConsented: true });
    await cluster.time.advance(190);
    expect(fencedIn(cluster, 1)).toBe(false);
    await cluster.time.advance(20 + COMMIT_DELAY_MS);
    expect(fencedIn(cluster, 1)).toBe(true);
  });

  it('has its whole session without a consent, although its port refuses connections', async () => {
    const cluster = await lost('reset', { hasConsented: false });
    await beat(cluster, 101, [2], SESSION_TIMEOUT_MS / 1000 - 1);
    expect(fencedIn(cluster, 1)).toBe(false);
  });

  it('has the whole fast fencing timeout if the stream only timed out', async () => {
    const cluster = await lost('timeout', { hasConsented: true });
    await cluster.time.advance(900);
    expect(fencedIn(cluster, 1)).toBe(false);
  });

  it('can register again once it is fenced, but retains its id against a process with other log directories', async () => {
    const cluster = await lost('reset', { hasConsented: true });
    const restarted = registration(1, { incarnationId: id(9) });
    const register = (request = restarted) => cluster.call(101, registerBrokerRpc, request);
    expect(await register()).toMatchObject({ response: { error: { code: 'BROKER_NOT_AVAILABLE' } } });
    await cluster.time.advance(300);
    expect(await register({ ...restarted, logDirectories: [id(8)] })).toMatchObject({
      response: { error: { code: 'DUPLICATE_BROKER_REGISTRATION' } },
    });
    expect(await register()).toMatchObject({ response: { ok: true } });
  });
});

describe('a combined node that restarts after a crash', () => {
  it.each([
    { voterIds: [101], response: { ok: true } },
    { voterIds: [101, 102], response: { error: { code: 'BROKER_NOT_AVAILABLE' } } },
  ])('waits for its session unless it is the only voter: voters $voterIds', async ({ voterIds, response }) => {
    const cluster = await ledBy101([101]);
    cluster.quorum.voterIds = voterIds;
    cluster.quorum.elect(101);
    const restarted = registration(101, { incarnationId: id(9) });
    expect(await cluster.call(101, registerBrokerRpc, restarted)).toMatchObject({ response });
  });
});

describe('a new active controller', () => {
  it('grants every broker a full session, then fences those that sent no heartbeat', async () => {
    const cluster = await ledBy101([1, 2]);
    await beat(cluster, 101, [1, 2], 2);
    cluster.quorum.elect(102);
    await beat(cluster, 102, [1], SESSION_TIMEOUT_MS / 1000 - 1);
    expect([fencedIn(cluster, 1), fencedIn(cluster, 2)]).toEqual([false, false]);
    await beat(cluster, 102, [1], 2);
    expect([fencedIn(cluster, 1), fencedIn(cluster, 2)]).toEqual([false, true]);
  });

  it('does not fence a broker whose port refuses connections', async () => {
    const cluster = await ledBy101([1, 2]);
    cluster.brokers.get(2)!.process.crash();
    cluster.quorum.elect(102);
    await cluster.time.advance(2_000);
    expect([fencedIn(cluster, 1), fencedIn(cluster, 2)]).toEqual([false, false]);
  });

  it('never allocates a producer id that the previous controller allocated', async () => {
    const cluster = await ledBy101([1]);
    const first = await cluster.allocateProducerIds(101, 1);
    cluster.quorum.elect(102);
    const second = await cluster.allocateProducerIds(102, 1);
    expect([first, second]).toMatchObject([
      { response: { value: { firstProducerId: 0 } } },
      { response: { value: { firstProducerId: 1000 } } },
    ]);
  });
});

describe('a controlled shutdown', () => {
  it('lets the broker stop once the other brokers know that it leads nothing', async () => {
    const cluster = await ledBy101([1, 2]);
    await cluster.createTopic(101, 'orders', 2);
    const leader = cluster.controller(101).latestImage().topicByName('orders')!.partition(0)!.leader;
    const leaving = { wantShutDown: true };
    expect(await cluster.heartbeat(101, leader, leaving)).toMatchObject({
      response: { value: { shouldShutDown: false } },
    });
    expect(cluster.controller(101).committedImage().topicByName('orders')?.partition(0)?.leader).toBe(3 - leader);
    await cluster.heartbeat(101, 3 - leader);
    expect(await cluster.heartbeat(101, leader, leaving)).toMatchObject({
      response: { value: { shouldShutDown: true } },
    });
    expect(fencedIn(cluster, leader)).toBe(true);
    expect(cluster.logger.lines.map(({ message }) => message)).toContain('broker began controlled shutdown');
  });
});

describe('stopping', () => {
  it('completes pending requests and rejects later ones', async () => {
    const cluster = await ledBy101([1]);
    cluster.quorum.autoCommit = false;
    const waiting = cluster.send(101, createTopicsRpc, topicRequest('orders'));
    await cluster.time.advance(10);
    cluster.controller(101).stop();
    expect(await cluster.time.resolve(waiting)).toEqual({ failed: 'REQUEST_TIMED_OUT' });
    expect(await cluster.createTopic(101, 'other')).toEqual({ failed: 'NOT_CONTROLLER' });
    expect(await cluster.deleteTopic(101, 'other')).toEqual({ failed: 'NOT_CONTROLLER' });
  });
});
