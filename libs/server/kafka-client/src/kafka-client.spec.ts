import { metadata, saslAuthenticate, saslHandshake } from '@milena/kafka-protocol';
import { errorCode, unreachable } from '@milena/model';
import { FakeCluster } from './testing/fake-cluster';

const scramHashes = () => unreachable('PLAIN needs no hashes' as never);
const sasl = { mechanism: 'PLAIN', username: 'ann', password: 'secret', scramHashes } as const;
const authBytes = Buffer.alloc(0);

describe('the Kafka client', () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster();
    cluster.on(saslHandshake, () => ({ errorCode: 0, mechanisms: ['PLAIN'] }));
  });

  it('re-authenticates on the same connection before the first request late in a SASL session', async () => {
    cluster.on(saslAuthenticate, () => ({ errorCode: 0, authBytes, sessionLifetimeMs: 1_000 }));
    const { pool } = cluster.client({ sasl });
    for (const pauseMs of [500, 400, 0]) {
      expect(await cluster.time.resolve(pool.requestAny(metadata, { topics: [] }))).toMatchObject({ ok: true });
      await cluster.time.advance(pauseMs);
    }
    const authentication = ['SaslHandshake', 'SaslAuthenticate'];
    const expected = ['ApiVersions', ...authentication, 'Metadata', 'Metadata', ...authentication, 'Metadata'];
    expect(cluster.requests).toEqual(expected);
  });

  it('does not retry a failed authentication', async () => {
    cluster.on(saslAuthenticate, () => ({ errorCode: errorCode('SASL_AUTHENTICATION_FAILED'), authBytes }));
    const client = cluster.client({ sasl });
    const result = await cluster.time.resolve(client.retry(() => client.metadata.partitionCount('orders')));
    expect(result).toMatchObject({ error: { code: 'SASL_AUTHENTICATION_FAILED', about: { user: 'ann' } } });
    expect(cluster.requests.filter((name) => name === 'SaslAuthenticate')).toHaveLength(1);
  });

  it('does not decode a response with millions of elements', async () => {
    const partitions = [
      { errorCode: 0, partitionIndex: 0, leaderId: 1, replicaNodes: Array(4e6).fill(1), isrNodes: [] },
    ];
    cluster.on(metadata, () => ({ brokers: [], topics: [{ errorCode: 0, name: 'orders', partitions }] }));
    const result = await cluster.time.resolve(cluster.client().pool.requestAny(metadata, { topics: [] }));
    expect(result.ok || result.error.message).toContain('more than 4000000 elements');
  });

  it('accepts the metadata of 1,000 brokers, and of no more', async () => {
    const { pool } = cluster.client();
    const outcomes = [];
    for (const length of [1_000, 1_001]) {
      cluster.live = Array.from({ length }, (_, index) => index + 1);
      const result = await cluster.time.resolve(pool.requestAny(metadata, { topics: [] }));
      outcomes.push(result.ok || result.error.message);
    }
    expect(outcomes).toEqual([true, 'broker broker:1: lists 1001 brokers, and the limit is 1000']);
  });

  it('closes its oldest connections when a cluster keeps naming new addresses', () => {
    const { pool } = cluster.client();
    const connections = Array.from({ length: 5_002 }, (_, port) => pool.connection({ host: 'broker', port }));
    expect(connections.flatMap(({ isClosed }, index) => (isClosed ? index : []))).toEqual([0, 1]);
  });

  it('gives up when no broker is reachable, although it retries other errors for ever', async () => {
    cluster.on(metadata, () => 'disconnect');
    const client = cluster.client();
    const retrying = client.retry(() => client.metadata.partitionCount('orders'));
    expect(await cluster.time.resolve(retrying, 11_000)).toMatchObject({ error: { code: 'BROKER_NOT_AVAILABLE' } });
    expect(cluster.time.nowMs()).toBeGreaterThan(10_000);
  });
});
