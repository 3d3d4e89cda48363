import { NO_NODE, offset } from '@milena/model';
import { ALL_EPOCHS_MIRRORED } from './producer-state';
import type { ReplicaEvent } from './replica-events';
import { nextReplicaState, type ReplicaRole } from './replica-role';
import { ModelReplica, partitionChanged, SELF, type DiskFault } from './testing/model-replica';

const EPOCH = 5;
const OTHER = 2;
const ROLES: readonly ReplicaRole[] = ['follower', 'leader', 'incomplete', 'restarting', 'offline'];
const TOPICS = ['plain', 'tiered', 'mirror', 'tiered mirror'] as const;
const LOGS = ['intact', 'missing records'] as const;

interface Setting {
  readonly role: ReplicaRole;
  readonly topic: (typeof TOPICS)[number];
  readonly log: (typeof LOGS)[number];
}

/** Returns a replica that has reached the role by real events; undefined if no such replica can have that role. */
function replicaIn({ role, topic, log }: Setting): ModelReplica | undefined {
  const replica = new ModelReplica();
  const isTiered = topic.includes('tiered');
  replica.facts = {
    ...replica.facts,
    hasMissingRecords: log === 'missing records',
    topicFirstLocalEpoch: topic.includes('mirror') ? ALL_EPOCHS_MIRRORED : undefined,
    isTiered,
    remoteLog: isTiered
      ? { endOffset: offset(6), isContinued: role !== 'restarting', hasLostMarkers: false }
      : undefined,
  };
  replica.send(partitionChanged({ leader: role === 'follower' ? OTHER : SELF, epoch: EPOCH }));
  if (role === 'offline') replica.send({ kind: 'log-failed', error: new Error('EIO') });
  return replica.state.role === role ? replica : undefined;
}

/** Changes the facts as an event's cause would, and returns the event; undefined if it cannot happen to this replica. */
type Cause = (replica: ModelReplica) => ReplicaEvent | undefined;

const isMirror = ({ facts }: ModelReplica) => facts.topicFirstLocalEpoch === ALL_EPOCHS_MIRRORED;
const elected = (fields = {}) => partitionChanged({ leader: SELF, epoch: EPOCH + 1, ...fields });
const TOPIC_CHANGED = { kind: 'topic-changed', leaderEpoch: EPOCH } as const;

function afterRemoteChange(change: Parameters<ModelReplica['changeRemoteLog']>[0], event: ReplicaEvent): Cause {
  return (replica) => {
    replica.changeRemoteLog(change);
    return replica.facts.remoteLog && event;
  };
}

function afterRecovery(markers: readonly Buffer[]): Cause {
  const cause = afterRemoteChange(
    { isContinued: true, hasLostMarkers: markers.length > 0 },
    { kind: 'recovered', markers },
  );
  return (replica) => (replica.state.role === 'restarting' ? cause(replica) : undefined);
}

const CAUSES: Readonly<Record<string, Cause>> = {
  'is elected': () => elected(),
  'is elected uncleanly, which its topic forbids': () => elected({ isUnclean: true }),
  'is elected uncleanly, which its topic allows': (replica) => {
    replica.facts = { ...replica.facts, allowsUncleanElection: true };
    return elected({ isUnclean: true });
  },
  'is elected behind the remote log': afterRemoteChange({ isContinued: false }, elected()),
  'is elected with lost markers': afterRemoteChange({ hasLostMarkers: true }, elected()),
  'is elected after uploads that it has missed': afterRemoteChange({ endOffset: offset(9) }, elected()),
  'is elected to truncate': (replica) =>
    isMirror(replica) ? elected({ truncation: { leaderEpoch: EPOCH + 1, offset: 4 } }) : undefined,
  'is elected beyond missed offsets': (replica) => (isMirror(replica) ? elected({ missedEndOffset: 20 }) : undefined),
  'is elected by a failover': (replica) => {
    if (!isMirror(replica)) return undefined;
    replica.facts = { ...replica.facts, topicFirstLocalEpoch: EPOCH + 1 };
    return elected();
  },
  'sees another leader': () => partitionChanged({ leader: OTHER, epoch: EPOCH + 1 }),
  'sees no leader': () => partitionChanged({ leader: NO_NODE, epoch: EPOCH + 1 }),
  'sees a new ISR': ({ state }) => partitionChanged({ leader: state.leader.leaderId, epoch: EPOCH }),
  'sees an old epoch': () => partitionChanged({ leader: SELF, epoch: EPOCH - 1 }),
  'sees a new config': () => TOPIC_CHANGED,
  'sees a remote log that it continues': afterRemoteChange({ isContinued: true }, TOPIC_CHANGED),
  'sees a remote log that it does not continue': afterRemoteChange({ isContinued: false }, TOPIC_CHANGED),
  'has recovered': afterRecovery([]),
  'has recovered, with lost markers': afterRecovery([Buffer.alloc(1)]),
  'has a log that fails': () => ({ kind: 'log-failed', error: new Error('EIO') }),
  'has a directory that fails': () => ({ kind: 'directory-failed' }),
  'is closed': () => ({ kind: 'closed', error: 'UNKNOWN_TOPIC_OR_PARTITION' }),
};

/** The role that a replica must have once it has handled an event, unless that has stopped it. */
function wantedRole({ state, facts }: ModelReplica): ReplicaRole {
  if (state.leader.leaderId !== SELF) return 'follower';
  if (facts.hasMissingRecords) return 'incomplete';
  return facts.remoteLog?.isContinued === false || facts.remoteLog?.hasLostMarkers === true ? 'restarting' : 'leader';
}

/** Runs one cause, with a fault at the disk operation number `failAt`. Returns whether there was such an operation. */
function check(setting: Setting, cause: Cause, failAt: number, how: DiskFault['how']): boolean {
  const replica = replicaIn(setting);
  const event = replica && cause(replica);
  if (replica === undefined || event === undefined) return false;
  const operations: string[] = [];
  replica.fault = { how, hits: ({ kind }) => operations.push(kind) === failAt };
  const lines = replica.send(event);
  const failed = operations[failAt - 1];
  const givesUp = failed !== undefined && failed !== 'apply-remote-log' && failed !== 'append-markers';
  const failsDirectory =
    setting.role === 'offline' || event.kind === 'log-failed' || (failed !== undefined && how === 'broken');
  const isOffline = failsDirectory || event.kind === 'directory-failed';
  const role = isOffline ? 'offline' : event.kind === 'closed' || givesUp ? 'follower' : wantedRole(replica);
  const { state, leadsIn, announced, hasFailedDirectory } = replica;
  const { leaderEpoch } = state.leader;
  expect({ lines, role: state.role, pending: state.pending, leadsIn, announced, hasFailedDirectory }).toEqual({
    lines,
    role,
    pending: undefined,
    leadsIn: role === 'leader' ? leaderEpoch : undefined,
    announced: { role, leaderEpoch },
    hasFailedDirectory: failsDirectory,
  });
  if (role === 'restarting') expect(replica.isRecovering).toBe(true);
  if (role === 'leader' && failed === undefined && event.kind !== 'topic-changed')
    expect(replica.facts.highWatermark).toBeGreaterThanOrEqual(replica.facts.remoteLog?.endOffset ?? 0);
  expect(state.isInterrupted).toBe(givesUp && how === 'full');
  if (state.isInterrupted && event.kind === 'partition-changed') checkRetry(setting, cause, replica, event);
  return failed !== undefined;
}

/** An interrupted change that is sent again must end as if the disk had never been full. */
function checkRetry(setting: Setting, cause: Cause, replica: ModelReplica, event: ReplicaEvent): void {
  const undisturbed = replicaIn(setting)!;
  undisturbed.send(cause(undisturbed)!);
  replica.fault = undefined;
  replica.send(event);
  const outcome = ({ state, facts, leadsIn, announced }: ModelReplica) => ({ state, facts, leadsIn, announced });
  expect(outcome(replica)).toEqual(outcome(undisturbed));
}

const SETTINGS = ROLES.flatMap((role) => TOPICS.flatMap((topic) => LOGS.map((log) => ({ role, topic, log }))));

describe('the role of a replica', () => {
  it('is never leader or restarting with missing records, incomplete without them, or restarting without tiering', () => {
    const isImpossible = ({ role, topic, log }: Setting) =>
      log === 'intact'
        ? role === 'incomplete' || (role === 'restarting' && !topic.includes('tiered'))
        : role === 'leader' || role === 'restarting';
    expect(SETTINGS.filter((setting) => replicaIn(setting) === undefined)).toEqual(SETTINGS.filter(isImpossible));
  });

  describe.each(SETTINGS.filter((setting) => replicaIn(setting) !== undefined))('$role, $topic, $log', (setting) => {
    it('follows every event, also if the disk fails at any operation', () => {
      for (const [name, cause] of Object.entries(CAUSES)) {
        for (const how of ['broken', 'full'] as const) {
          let failAt = 1;
          try {
            // The last run has no operation to fail.
            while (check(setting, cause, failAt, how)) failAt += 1;
          } catch (error) {
            throw new Error(`the replica ${name}, and its disk is ${how} at operation ${failAt}`, { cause: error });
          }
        }
      }
    });
  });

  describe('during a disk operation', () => {
    const { state: idle, facts } = new ModelReplica();
    const { state } = nextReplicaState(idle, elected(), facts);

    it.each([partitionChanged({ leader: OTHER, epoch: 9 }), TOPIC_CHANGED])('rejects $kind', (event) => {
      expect(() => nextReplicaState(state, event, facts)).toThrow(/disk operation/);
    });

    it('ignores the result once it is closed', () => {
      const closed = nextReplicaState(state, { kind: 'closed', error: 'NOT_LEADER_OR_FOLLOWER' }, facts).state;
      const ended = nextReplicaState(closed, { kind: 'operation-ended', isOk: true }, facts);
      expect(ended).toEqual({ state: closed, effects: [] });
    });

    it('trips an invariant if the result would change the role illegally', () => {
      const ended = { kind: 'operation-ended', isOk: true } as const;
      const incomplete = { ...facts, hasMissingRecords: true };
      expect(() => nextReplicaState({ ...state, role: 'leader' }, ended, incomplete)).toThrow(/illegal change/);
    });
  });

  it('rejects a recovery unless it is restarting', () => {
    expect(() => new ModelReplica().send({ kind: 'recovered', markers: [] })).toThrow(/only an elected replica/);
  });
});
