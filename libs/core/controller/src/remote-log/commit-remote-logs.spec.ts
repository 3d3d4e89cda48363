import { offset, type RemoteLogState } from '@milena/model';
import { remoteState } from '../testing/remote-log-commands';
import { idNamed, Scenario } from '../testing/scenario';
import { commitRemoteLogs, REMOTE_LOG_COMMITS_MAX, type RemoteLogCommit } from './commit-remote-logs';

// testdata/remote-log.txt has the rules for a single commit.
const topicId = idNamed('topic0');

function tieredCluster(): Scenario {
  const scenario = new Scenario();
  scenario.start(1, { tiered: true });
  scenario.createTopics([{ partitions: 2, configs: [{ name: 'remote.storage.enable', value: 'true' }] }]);
  return scenario;
}

function commitOf(partition: number, state: RemoteLogState, upload?: number): RemoteLogCommit {
  return { topicId, partition, leaderEpoch: 0, state, uploadOffset: upload === undefined ? undefined : offset(upload) };
}

function send(scenario: Scenario, commits: readonly RemoteLogCommit[]) {
  const request = { principal: 'User:broker', brokerId: 1, brokerEpoch: scenario.epochOf(1), commits };
  const response = scenario.commit(commitRemoteLogs(scenario.image, request));
  return response.ok ? response.value.map((result) => (result.ok ? 'ok' : result.error.code)) : response.error.code;
}

describe('commitRemoteLogs', () => {
  it('KAFKA-16890: accepts only one of two uploads for the same offset in one request', () => {
    const scenario = tieredCluster();
    const results = send(scenario, [
      commitOf(0, remoteState(1, 0, 0)),
      commitOf(0, remoteState(2, 0, 10), 0),
      commitOf(0, remoteState(2, 0, 20), 0),
      commitOf(1, remoteState(1, 7, 7)),
    ]);
    expect(results).toEqual(['ok', 'ok', 'INVALID_UPDATE_VERSION', 'ok']);
    expect(scenario.image.remoteLog(topicId, 0)).toEqual(remoteState(2, 0, 10));
    expect(scenario.image.remoteLog(topicId, 1)).toEqual(remoteState(1, 7, 7));
  });

  it.each([
    { manifest: '' },
    { manifest: '../x' },
    { manifest: 'm'.repeat(201) },
    { sizeBytes: 0 },
    { segmentCount: -1 },
    { segmentCount: 0 },
  ])('rejects the malformed state %#', (fields) => {
    const commits = [commitOf(0, remoteState(1, 0, 0)), commitOf(0, { ...remoteState(2, 0, 10), ...fields }, 0)];
    expect(send(tieredCluster(), commits)).toEqual(['ok', 'INVALID_REQUEST']);
  });

  it.each([{ sizeBytes: 1 }, { segmentCount: 1 }, { lastEpoch: 0 }])('rejects an empty state with %j', (fields) => {
    expect(send(tieredCluster(), [commitOf(0, { ...remoteState(1, 0, 0), ...fields })])).toEqual(['INVALID_REQUEST']);
  });

  it('rejects a request that would not fit into one batch', () => {
    const commits = Array.from({ length: REMOTE_LOG_COMMITS_MAX + 1 }, () => commitOf(0, remoteState(1, 0, 0)));
    expect(send(tieredCluster(), commits)).toBe('INVALID_REQUEST');
    expect(send(tieredCluster(), commits.slice(1))).toHaveLength(REMOTE_LOG_COMMITS_MAX);
  });
});
