import { alterUserScramCredentialsRpc } from '@milena/cluster-protocol';
import { decide } from '@milena/controller';
import { TestCluster } from './testing/test-cluster';

const bytes = Buffer.from('bytes');
const credential = (user: string) =>
  ({ user, mechanism: 'SCRAM-SHA-512', iterations: 4096, salt: bytes, storedKey: bytes, serverKey: bytes }) as const;

async function elect(cluster: TestCluster, nodeId: number): Promise<void> {
  cluster.quorum.elect(nodeId);
  await cluster.time.advance(10);
}

const secretOn = (cluster: TestCluster, nodeId: number) => cluster.controller(nodeId).committedImage().scramSecret;

describe('the secret behind the SCRAM salts of unknown users', () => {
  it('is written with the first user, and never replaced', async () => {
    const cluster = new TestCluster();
    const create = (nodeId: number, user: string) =>
      cluster.call(nodeId, alterUserScramCredentialsRpc, {
        principal: 'User:admin',
        timeoutMs: 1000,
        deletions: [],
        upsertions: [credential(user)],
      });
    await elect(cluster, 101);
    expect(secretOn(cluster, 101)).toBeUndefined();
    await create(101, 'alice');
    const secret = secretOn(cluster, 101);
    expect(secret).toHaveLength(32);
    await elect(cluster, 102);
    await create(102, 'bob');
    await create(102, '');
    expect(secretOn(cluster, 102)).toEqual(secret);
  });

  it('is written by the next active controller of a cluster that has users and no secret', async () => {
    const cluster = new TestCluster();
    await elect(cluster, 101);
    const record = { type: 'UserScramCredentialRecord', ...credential('alice') } as const;
    cluster.controller(101).submitInBackground('add a user without a secret', () => decide([record], undefined));
    await cluster.time.advance(10);
    await elect(cluster, 102);
    expect(secretOn(cluster, 102)).toHaveLength(32);
  });
});
