import type { MetadataRecord } from '@milena/metadata';
import { failure, offset, success, type RemoteLogState, type Result } from '@milena/model';
import { claimStorageId } from '../remote-log/claim-storage-id';
import { commitRemoteLogs } from '../remote-log/commit-remote-logs';
import { removeRemoteTombstone } from '../remote-log/remove-remote-tombstone';
import { updateRemoteStorage } from '../remote-log/update-remote-storage';
import { topicConfigRules } from '../topics/topic-config-rules';
import { configChange } from './config-commands';
import { idNamed, nameOf, type Scenario } from './scenario';

type Command = (scenario: Scenario, target: string, words: readonly string[]) => Result<null>;

/** The value of the option `key=` of a command. */
export function numberOption(words: readonly string[], key: string): number | undefined {
  const text = words.find((word) => word.startsWith(`${key}=`))?.slice(key.length + 1);
  return text === undefined ? undefined : Number(text);
}

/** The broker that sends a request: `by=`, at its current broker epoch or at `epoch=`. */
export function sender(scenario: Scenario, words: readonly string[]) {
  const brokerId = numberOption(words, 'by') ?? 1;
  return {
    principal: 'User:broker',
    brokerId,
    brokerEpoch: numberOption(words, 'epoch') ?? scenario.epochOf(brokerId),
  };
}

/** The state of a remote log with the offsets from `start` to `end`, in one segment unless it is empty. */
export function remoteState(version: number, start: number, end: number, lastEpoch = 0): RemoteLogState {
  const range = { version, startOffset: offset(start), endOffset: offset(end) };
  return start === end
    ? { ...range, lastEpoch: -1, sizeBytes: 0, segmentCount: 0, maxTimestamp: -1, manifest: '' }
    : { ...range, lastEpoch, sizeBytes: 100, segmentCount: 1, maxTimestamp: 5, manifest: `m${version}` };
}

/** The transcript commands of tiered storage. */
export const REMOTE_LOG_COMMANDS: Readonly<Record<string, Command>> = {
  commit(scenario, target, words) {
    const [name = '', index] = target.split('-');
    const [start = 0, end = 0] = (words[1] ?? '').split('..').map(Number);
    const topic = scenario.image.topicByName(name);
    const upload = numberOption(words, 'upload');
    const commit = {
      topicId: topic?.id ?? idNamed(name),
      partition: Number(index),
      leaderEpoch: numberOption(words, 'leader-epoch') ?? topic?.partition(Number(index))?.leaderEpoch ?? 0,
      state: remoteState(Number(words[0]?.slice(1)), start, end, numberOption(words, 'last-epoch')),
      uploadOffset: upload === undefined ? undefined : offset(upload),
    };
    const response = scenario.commit(
      commitRemoteLogs(scenario.image, { ...sender(scenario, words), commits: [commit] }),
    );
    return response.ok ? (response.value[0] ?? failure('UNKNOWN_SERVER_ERROR', 'no result')) : response;
  },
  'claim-storage'(scenario, id, words) {
    const held = scenario.commit(
      claimStorageId(scenario.image, { ...sender(scenario, words), storageId: idNamed(id) }),
    );
    if (!held.ok) return held;
    return held.value === idNamed(id) ? success(null) : failure('INVALID_REQUEST', `the id is ${nameOf(held.value)}`);
  },
  'store-heartbeat'(scenario, sequence, words) {
    const heartbeatOf = (number = 0): string =>
      number === 0 ? '' : `${String(number).padStart(12, '0')}-${String(number % 10).repeat(16)}`;
    const change = {
      heartbeat: heartbeatOf(Number(sequence)),
      replacedHeartbeat: heartbeatOf(numberOption(words, 'after')),
      generation: numberOption(words, 'generation') ?? 0,
      resumesRetention: words.includes('resume'),
      beginsPoint: words.includes('begin-point'),
      repeatedPoint: numberOption(words, 'repeat-point') ?? 0,
      completedPoint: numberOption(words, 'complete-point') ?? 0,
      pointTimeMs: numberOption(words, 'time') ?? 0,
    };
    const state = scenario.commit(updateRemoteStorage(scenario.image, { ...sender(scenario, words), ...change }));
    return state.ok ? success(null) : state;
  },
  'remove-tombstone': (scenario, id, words) =>
    scenario.commit(removeRemoteTombstone(scenario.image, { ...sender(scenario, words), topicId: idNamed(id) })),
  'configured-topic'(scenario, name, words) {
    const topicConfigs = topicConfigRules(scenario.image, scenario.server);
    const [topic] = scenario.createTopics([{ name, configs: words.map(configChange) }], { topicConfigs }).topics;
    return topic?.result.ok === false ? topic.result : success(null);
  },
};

/** Formats a RemoteLogRecord, or the recovery points of a claim, briefly; undefined for any other record. */
export function remoteLogText({ image }: Scenario, record: MetadataRecord): string | undefined {
  if (record.type === 'RemoteStorageRecord' && record.recoveryPoints !== undefined) {
    const { begun, round, complete, timeMs } = record.recoveryPoints;
    return `recovery points of generation ${record.generation}: begun ${begun}, round ${round}, complete ${complete} at ${timeMs}`;
  }
  if (record.type !== 'RemoteLogRecord') return undefined;
  const { topicId, partitionId, version, startOffset, endOffset } = record;
  return `remote log ${image.topicById(topicId)?.name}-${partitionId} v${version} ${startOffset}..${endOffset}`;
}
