import { commitRemoteLogsRpc } from '@milena/cluster-protocol';
import { REMOTE_LOG_COMMITS_MAX, type CommitRemoteLogsResponse, type RemoteLogCommit } from '@milena/controller';
import { failure, offset, success } from '@milena/model';
import { RemoteLogClient } from './remote-log-client';

const EMPTY = { startOffset: offset(0), endOffset: offset(0), lastEpoch: -1, sizeBytes: 0, segmentCount: 0 };

function commitOf(partition: number): RemoteLogCommit {
  const state = { ...EMPTY, version: 1, maxTimestamp: -1, manifest: '' };
  return { topicId: 'AAAAAAAAAAAAAAAAAAAABQ', partition, leaderEpoch: 0, state, uploadOffset: undefined };
}

function clientOf(respond: (commits: readonly RemoteLogCommit[]) => CommitRemoteLogsResponse, brokerEpoch = 5) {
  const sizes: number[] = [];
  const unary = (_method: string, bytes: Uint8Array) => {
    const { commits } = commitRemoteLogsRpc.decodeRequest(bytes);
    sizes.push(commits.length);
    return Promise.resolve({ ok: true, value: commitRemoteLogsRpc.encodeResponse(respond(commits)) } as const);
  };
  const client = new RemoteLogClient({
    channel: { unary },
    nodeId: 1,
    principal: 'User:1',
    brokerEpoch: () => brokerEpoch,
  });
  return { client, sizes };
}

describe('RemoteLogClient', () => {
  it('batches the commits that arrive during a request, and gives each its own result', async () => {
    const fenced = failure('FENCED_LEADER_EPOCH', 'deposed');
    const resultOf = (partition: number) => (partition % 3 === 0 ? fenced : success(null));
    const { client, sizes } = clientOf((commits) => success(commits.map(({ partition }) => resultOf(partition))));
    const partitions = Array.from({ length: REMOTE_LOG_COMMITS_MAX + 3 }, (_, index) => index);
    expect(await Promise.all(partitions.map((each) => client.commit(commitOf(each))))).toEqual(
      partitions.map(resultOf),
    );
    expect(sizes).toEqual([1, REMOTE_LOG_COMMITS_MAX, 2]);
  });

  it.each([
    [failure('STALE_BROKER_EPOCH', 'stale'), 'STALE_BROKER_EPOCH'],
    [success([]), 'UNKNOWN_SERVER_ERROR'],
  ])('fails a commit after the response %j, and sends the next one', async (response, code) => {
    const { client, sizes } = clientOf(() => response);
    expect(await client.commit(commitOf(0))).toMatchObject({ error: { code } });
    await client.commit(commitOf(0));
    expect(sizes).toEqual([1, 1]);
  });

  it('sends nothing before the broker has registered', async () => {
    const { client, sizes } = clientOf(() => success([success(null)]), -1);
    expect(await client.commit(commitOf(0))).toMatchObject({ error: { code: 'BROKER_ID_NOT_REGISTERED' } });
    expect(sizes).toEqual([]);
  });
});
