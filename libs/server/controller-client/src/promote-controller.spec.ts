import { failure, success, type Failure } from '@milena/model';
import { createVirtualTime } from '@milena/platform/testing';
import type { VoterGoal } from './next-voter-step';
import { promoteController } from './promote-controller';
import type { QuorumAdmin, ReplicaState } from './quorum-admin';

const TIMEOUT_MS = 30_000;
const LEADER_TIME_MS = 1_000_000;

/** A replica, named `id:directory`. Times count from the start of the call, and may be negative. */
interface Replica {
  readonly name: string;
  readonly startsAtMs?: number;
  readonly stopsAtMs?: number;
  readonly catchesUpAtMs?: number;
  readonly isBroker?: true;
}

interface Scenario {
  /** Voters besides the leader, `1:a`. */
  readonly voters: readonly Replica[];
  readonly observers: readonly Replica[];
  readonly goal: Partial<VoterGoal> & Pick<VoterGoal, 'nodeId'>;
  /** The errors with which the leader rejects the first changes. */
  readonly errors?: readonly Failure['code'][];
  readonly commitsAtMs?: number;
}

const live = (name: string): Replica => ({ name });
const dead = (name: string, stopsAtMs = -60_000): Replica => ({ name, stopsAtMs, startsAtMs: -Infinity });
const NEW_DISK = {
  voters: [live('2:a'), dead('3:old')],
  observers: [live('3:new')],
  goal: { nodeId: 3, replacedId: 3 },
};
const NEW_ID = { ...NEW_DISK, observers: [live('4:a')], goal: { nodeId: 4, replacedId: 3 } };
const SWAP = ['remove 3:old if inactive', 'add 3:new at host-3:new'];

function stateOf(replica: Replica, isVoter: boolean, nowMs: number): ReplicaState {
  const { name, startsAtMs = -Infinity, stopsAtMs = Infinity, catchesUpAtMs = -Infinity, isBroker } = replica;
  const [id = '', directoryId = ''] = name.split(':');
  const lastFetchTimestamp = nowMs < startsAtMs ? -1 : LEADER_TIME_MS + Math.min(nowMs, stopsAtMs);
  return {
    replica: { id: Number(id), directoryId },
    ...((isVoter || isBroker !== true) && { endpoint: { host: `host-${name}`, port: 9093 } }),
    logEndOffset: 10,
    lastFetchTimestamp,
    lastCaughtUpTimestamp: nowMs < catchesUpAtMs ? -1 : lastFetchTimestamp,
  };
}

/** Runs a scenario against a leader that accepts every change. Returns the changes, and the time of the first. */
async function run(scenario: Scenario) {
  const time = createVirtualTime();
  const startMs = time.clock.monotonicMs();
  const now = () => time.clock.monotonicMs() - startMs;
  const replicas = [live('1:a'), ...scenario.voters, ...scenario.observers];
  const voters = new Set(['1:a', ...scenario.voters.map(({ name }) => name)]);
  const errors = [...(scenario.errors ?? [])];
  const changes: string[] = [];
  let firstChangeMs: number | undefined;
  const states = (isVoter: boolean) =>
    replicas
      .filter(({ name }) => voters.has(name) === isVoter)
      .map((each) => stateOf(each, isVoter, now()))
      .filter(({ lastFetchTimestamp }) => isVoter || lastFetchTimestamp >= 0);
  const admin: QuorumAdmin = {
    describe() {
      const highWatermark = now() < (scenario.commitsAtMs ?? 0) ? 9 : 10;
      const quorum = { clusterId: 'c', leaderId: 1, epoch: 1, highWatermark };
      return Promise.resolve(success({ ...quorum, voters: states(true), observers: states(false) }));
    },
    changeVoters(request) {
      const error = errors.shift();
      if (error !== undefined) return Promise.resolve(failure(error, 'rejected by the leader'));
      const name = `${request.voter.id}:${request.voter.directoryId}`;
      firstChangeMs ??= now();
      if (request.type === 'addVoter') changes.push(`add ${name} at ${request.endpoint.host}`);
      else changes.push(`remove ${name}${request.onlyIfInactive === true ? ' if inactive' : ''}`);
      if (!voters.delete(name)) voters.add(name);
      return Promise.resolve(success(null));
    },
  };
  const goal = { replacedId: undefined, endpoint: undefined, ...scenario.goal };
  const promoted = promoteController({ ...goal, platform: time, admin, timeoutMs: TIMEOUT_MS, onStep() {} });
  await time.advance(2 * TIMEOUT_MS);
  return { result: await promoted, changes, firstChangeMs };
}

describe('promoteController', () => {
  it.each<[string, Scenario, readonly string[], number]>([
    ['replaces a disk', NEW_DISK, SWAP, 0],
    ['adds a new node id before it removes the old one', NEW_ID, ['add 4:a at host-4:a', 'remove 3:old'], 0],
    ['only adds without a replaced id', { ...NEW_ID, goal: { nodeId: 4 } }, ['add 4:a at host-4:a'], 0],
    [
      'waits for the controller to start',
      { ...NEW_DISK, observers: [{ name: '3:new', startsAtMs: 9_000 }] },
      SWAP,
      9_000,
    ],
    [
      'waits for a controller with a new node id to start',
      { ...NEW_ID, observers: [{ name: '4:a', startsAtMs: 9_000, catchesUpAtMs: 20_000 }], goal: { nodeId: 4 } },
      ['add 4:a at host-4:a'],
      20_000,
    ],
    [
      'waits for the controller to catch up',
      { ...NEW_DISK, observers: [{ name: '3:new', catchesUpAtMs: 9_000 }] },
      SWAP,
      9_000,
    ],
    [
      'waits until a voter that has just stopped is silent',
      { ...NEW_DISK, voters: [live('2:a'), dead('3:old', -100)] },
      SWAP,
      4_900,
    ],
    [
      'gives a voter time to find a new leader',
      { ...NEW_DISK, voters: [live('2:a'), { name: '3:old', startsAtMs: Infinity }] },
      SWAP,
      5_000,
    ],
    ['waits until the voter set is committed', { ...NEW_DISK, commitsAtMs: 9_000 }, SWAP, 9_000],
    [
      'ignores stale observers with the node id',
      { ...NEW_DISK, observers: [dead('3:x', -100), live('3:new'), dead('3:y')] },
      SWAP,
      4_900,
    ],
    ['retries a change that timed out', { ...NEW_DISK, errors: ['REQUEST_TIMED_OUT', 'DUPLICATE_VOTER'] }, SWAP, 0],
    [
      'resumes after the removal',
      { ...NEW_DISK, voters: [live('2:a')], observers: [dead('3:old'), live('3:new')] },
      SWAP.slice(1),
      0,
    ],
    [
      'resumes after the addition',
      { ...NEW_ID, voters: [...NEW_ID.voters, live('4:a')], observers: [] },
      ['remove 3:old'],
      0,
    ],
  ])('%s', async (_name, scenario, expected, notBeforeMs) => {
    const { result, changes, firstChangeMs } = await run(scenario);
    expect(result).toMatchObject({ ok: true, value: { isChanged: true } });
    expect(changes).toEqual(expected);
    expect(firstChangeMs).toBeGreaterThanOrEqual(notBeforeMs);
  });

  it.each<[string, Scenario]>([
    ['disk', { ...NEW_DISK, voters: [live('2:a'), live('3:new')], observers: [dead('3:old')] }],
    ['node id', { ...NEW_ID, voters: [live('2:a'), live('4:a')], observers: [] }],
  ])('changes nothing after a completed replacement with a new %s', async (_name, scenario) => {
    expect(await run(scenario)).toMatchObject({ result: { ok: true, value: { isChanged: false } }, changes: [] });
  });

  it.each<[string, Scenario, RegExp]>([
    ['the voter is running', { ...NEW_DISK, voters: [live('2:a'), live('3:old')] }, /^DUPLICATE_VOTER.*still running/],
    [
      'the voter finds a new leader late',
      { ...NEW_DISK, voters: [live('2:a'), { name: '3:old', startsAtMs: 3_000 }] },
      /still running/,
    ],
    [
      'no controller has started',
      { ...NEW_DISK, voters: [live('2:a'), dead('3:old', -100)], observers: [] },
      /^REQUEST_TIMED_OUT.*no new controller 3/,
    ],
    ['the new controller has just stopped', { ...NEW_DISK, observers: [dead('3:new', -100)] }, /no new controller 3/],
    [
      'two new controllers are running',
      { ...NEW_DISK, observers: [live('3:x'), live('3:y')] },
      /several observers.*host-3:x.*host-3:y/,
    ],
    [
      'the observer is a broker',
      { ...NEW_DISK, observers: [{ name: '3:x', isBroker: true }] },
      /no controller listener/,
    ],
    ['no majority would remain', { ...NEW_DISK, voters: [dead('2:a', -100), dead('3:old')] }, /no majority.*: 2$/],
    ['no node has the added id', { ...NEW_ID, goal: { nodeId: 9 } }, /^VOTER_NOT_FOUND: node 9 is neither/],
    ['no node has the replaced id', { ...NEW_ID, goal: { nodeId: 9, replacedId: 9 } }, /^VOTER_NOT_FOUND: node 9/],
    ['no node has the new id', { ...NEW_ID, goal: { nodeId: 9, replacedId: 3 } }, /^VOTER_NOT_FOUND: node 9/],
    ['the replaced id is not a voter', { ...NEW_ID, goal: { nodeId: 4, replacedId: 9 } }, /^VOTER_NOT_FOUND.*1, 2, 3$/],
    [
      'the new id is that of another voter',
      { ...NEW_ID, goal: { nodeId: 2, replacedId: 3 } },
      /would only remove voter 3/,
    ],
    ['an added id is that of a stopped voter', { ...NEW_DISK, goal: { nodeId: 3 } }, /^DUPLICATE_VOTER.*stopped voter/],
    [
      'the caller is denied',
      { ...NEW_DISK, errors: ['CLUSTER_AUTHORIZATION_FAILED'] },
      /^CLUSTER_AUTHORIZATION_FAILED/,
    ],
  ])('fails without a change if %s', async (_name, scenario, message) => {
    const { result, changes } = await run(scenario);
    expect(result.ok ? 'ok' : `${result.error.code}: ${result.error.message}`).toMatch(message);
    expect(changes).toEqual([]);
  });
});
