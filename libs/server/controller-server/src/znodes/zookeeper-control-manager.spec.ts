import { encodeMetadataRecord, type MetadataRecord } from '@milena/metadata';
import { create, ledBy101, remove, TestClient } from '../testing/test-client';

it('rejects ZooKeeper clients until the feature is enabled, and explains how to enable it', async () => {
  const cluster = await ledBy101();
  const level = (featureLevel: number): MetadataRecord => ({
    type: 'FeatureLevelRecord',
    name: 'znodes.version',
    featureLevel,
  });
  cluster.quorum.depose();
  cluster.quorum.append(1, [encodeMetadataRecord(level(0))]);
  cluster.quorum.elect(101);
  const client = new TestClient(cluster);
  expect(await client.attach(101)).toEqual({ failed: 'UNSUPPORTED_VERSION' });
  expect(await client.write(101, create('/a'))).toBe('UNSUPPORTED_VERSION');
  expect(await client.attach(102)).toEqual({ failed: 'NOT_CONTROLLER' });
  cluster.quorum.depose();
  cluster.quorum.append(1, [encodeMetadataRecord(level(1))]);
  cluster.quorum.elect(101);
  await client.attach(101);
  expect(await client.write(101, create('/a'))).toEqual([0]);
});

it('returns the last zxid for a rejected write, which may be that of a leader change', async () => {
  const cluster = await ledBy101();
  const client = await TestClient.of(cluster);
  await client.write(101, create('/a'));
  cluster.quorum.elect(102);
  const response = await cluster.time.resolve(client.send(102, [create('/a')]));
  expect(response).toMatchObject({ response: { zxid: cluster.quorum.nextOffset - 1 } });
});

describe('a controller that cannot commit, and may have been deposed', () => {
  it.each([
    ['a rejected write', (client: TestClient) => client.write(101, remove('/missing')), 'REQUEST_TIMED_OUT'],
    ['an unknown session', (client: TestClient) => client.attach(101, client), { failed: 'timeout' }],
  ])('does not respond to %s from its own state', async (name, send, expected) => {
    const cluster = await ledBy101();
    const client = await TestClient.of(cluster, 600_000);
    if (name === 'an unknown session') client.session = { sessionId: 1_000, attachment: 1 };
    cluster.quorum.autoCommit = false;
    expect(await send(client)).toEqual(expected);
  });
});
