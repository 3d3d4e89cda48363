import { isTieredTopic, type MetadataImage, type RemoteLogRecord } from '@milena/metadata';
import { failure, success, type Offset, type RemoteLogState, type Result, type Uuid } from '@milena/model';
import { checkBrokerEpoch } from '../cluster/check-broker-epoch';
import { decide, type Decision } from '../decision';
import { remoteLogChangeError } from './remote-log-change-error';

/** Maximum number of commits in one request, whose records are one metadata batch. */
export const REMOTE_LOG_COMMITS_MAX = 1_000;

/** The next state of the remote log of one partition, as proposed by its leader. */
export interface RemoteLogCommit {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly leaderEpoch: number;
  /** Its version is one more than that of the committed state. The first state is empty, and has any positive version. */
  readonly state: RemoteLogState;
  /** The first offset of the records that the commit adds; undefined if it adds none. */
  readonly uploadOffset: Offset | undefined;
}

/** CommitRemoteLogs request. */
export interface CommitRemoteLogsRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly commits: readonly RemoteLogCommit[];
}

/** CommitRemoteLogs response: an error for the request, or one result per commit, in order. */
export type CommitRemoteLogsResponse = Result<readonly Result<null>[]>;

/**
 * Commits the states of remote logs (decision 86). A commit whose state is already the committed one succeeds without a
 * record, so a leader may repeat it. Otherwise it fails with:
 * - UNKNOWN_TOPIC_ID or UNKNOWN_TOPIC_OR_PARTITION if the partition does not exist;
 * - FENCED_LEADER_EPOCH if the sender does not lead the partition in that epoch;
 * - INVALID_UPDATE_VERSION if the sender has not seen the committed state;
 * - INVALID_REQUEST if the state may not follow the committed one: see `remoteLogChangeError`.
 */
export function commitRemoteLogs(
  image: MetadataImage,
  request: CommitRemoteLogsRequest,
): Decision<CommitRemoteLogsResponse> {
  const sender = checkBrokerEpoch(image, request);
  if (!sender.ok) return decide([], sender);
  if (request.commits.length > REMOTE_LOG_COMMITS_MAX)
    return decide([], failure('INVALID_REQUEST', `more than ${REMOTE_LOG_COMMITS_MAX} commits in one request`));
  const records: RemoteLogRecord[] = [];
  const accepted = new Map<string, RemoteLogState>();
  const results = request.commits.map((commit) => {
    const { topicId, partition, state } = commit;
    const key = `${topicId}-${partition}`;
    const current = accepted.get(key) ?? image.remoteLog(topicId, partition);
    if (current !== undefined && isSameState(current, state)) return success(null);
    const result = checkCommit(image, request.brokerId, commit, current);
    if (!result.ok) return result;
    accepted.set(key, state);
    records.push({ type: 'RemoteLogRecord', topicId, partitionId: partition, ...state });
    return result;
  });
  return decide(records, success(results));
}

function checkCommit(
  image: MetadataImage,
  brokerId: number,
  commit: RemoteLogCommit,
  current: RemoteLogState | undefined,
): Result<null> {
  const topic = image.topicById(commit.topicId);
  if (topic === undefined) return failure('UNKNOWN_TOPIC_ID', `there is no topic with id ${commit.topicId}`);
  const name = `${topic.name}-${commit.partition}`;
  const partition = topic.partition(commit.partition);
  if (partition === undefined) return failure('UNKNOWN_TOPIC_OR_PARTITION', `there is no partition ${name}`);
  if (partition.leader !== brokerId || partition.leaderEpoch !== commit.leaderEpoch)
    return failure('FENCED_LEADER_EPOCH', `${name} has leader ${partition.leader} in epoch ${partition.leaderEpoch}`);
  const version = current?.version ?? 0;
  if (current === undefined ? commit.state.version < 1 : commit.state.version !== version + 1)
    return failure('INVALID_UPDATE_VERSION', `the remote log of ${name} has version ${version}`);
  const reason = remoteLogChangeError(current, commit, isTieredTopic(image, topic.name));
  return reason === undefined ? success(null) : failure('INVALID_REQUEST', `invalid commit for ${name}: ${reason}`);
}

function isSameState(left: RemoteLogState, right: RemoteLogState): boolean {
  return (Object.keys({ ...left, ...right }) as (keyof RemoteLogState)[]).every(
    (field) => JSON.stringify(left[field]) === JSON.stringify(right[field]),
  );
}
