import {
  consumerAssignment,
  heartbeat,
  joinGroup,
  leaveGroup,
  offsetCommit,
  offsetFetch,
  syncGroup,
} from '@milena/kafka-protocol';
import { errorCode, success, type Result } from '@milena/model';
import { FakeCluster } from '../testing/fake-cluster';
import { assignRoundRobin } from './assign-round-robin';
import { consumeInGroup, type Assignment } from './consume-in-group';

const FIRST = { topic: 'orders', partition: 0 };

describe('a member of a group', () => {
  let cluster: FakeCluster;
  let stopped: AbortController;
  let running: Promise<Result<void>>;
  let assignments: Assignment[];
  /** The coordinator's state: its one member, and the committed offset of the first partition. */
  let group: { memberId: string; generationId: number; committed: number };

  beforeEach(async () => {
    cluster = new FakeCluster();
    group = { memberId: '', generationId: 0, committed: -1 };
    const codeFor = (memberId: string) => errorCode(memberId === group.memberId ? 'NONE' : 'UNKNOWN_MEMBER_ID');
    cluster.on(joinGroup, ({ memberId, protocols }) => {
      group.generationId += 1;
      group.memberId = memberId || `member-${group.generationId}`;
      const members = [{ memberId: group.memberId, metadata: protocols[0]!.metadata }];
      return { ...group, errorCode: 0, protocolName: 'roundrobin', leader: group.memberId, members };
    });
    cluster.on(syncGroup, (request) => ({ errorCode: 0, assignment: request.assignments[0]!.assignment }));
    cluster.on(heartbeat, ({ memberId }) => ({ errorCode: codeFor(memberId) }));
    cluster.on(leaveGroup, () => ({ errorCode: 0 }));
    cluster.on(offsetFetch, () => {
      const partitions = [{ partitionIndex: 0, committedOffset: group.committed, metadata: '', errorCode: 0 }];
      return { groups: [{ groupId: 'billing', topics: [{ name: 'orders', partitions }] }] };
    });
    cluster.on(offsetCommit, ({ memberId, topics }) => {
      if (memberId === group.memberId) group.committed = Number(topics[0]!.partitions[0]!.committedOffset);
      return { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: codeFor(memberId) }] }] };
    });
    stopped = new AbortController();
    assignments = [];
    const options = { groupId: 'billing', topics: ['orders'], sessionTimeoutMs: 30_000, signal: stopped.signal };
    running = consumeInGroup(cluster.client(), options, (assignment) => {
      assignments.push(assignment);
      return new Promise((resolve) => assignment.signal.addEventListener('abort', () => resolve(success(undefined))));
    });
    await cluster.time.advance(500);
  });

  it('commits and leaves when it stops', async () => {
    assignments[0]!.advance(FIRST, 5);
    stopped.abort();
    expect(await cluster.time.resolve(running, 100)).toMatchObject({ ok: true });
    expect(group.committed).toBe(5);
    expect(cluster.requests.at(-1)).toBe('LeaveGroup');
  });

  it('stops within seconds while the coordinator hangs, and reports the lost commit', async () => {
    assignments[0]!.advance(FIRST, 5);
    cluster.hung.add(1);
    stopped.abort();
    const message = expect.stringContaining('failed to commit offsets') as string;
    expect(await cluster.time.resolve(running, 6_100)).toMatchObject({ error: { message } });
  });

  it('stays the same member after a reconnect, so that the group does not wait for a session to expire', async () => {
    const outcomes = ['disconnect', { errorCode: errorCode('REBALANCE_IN_PROGRESS') }] as const;
    let count = 0;
    cluster.on(heartbeat, () => outcomes[count++] ?? { errorCode: 0 });
    await cluster.time.advance(3_000);
    expect(group).toMatchObject({ memberId: 'member-1', generationId: 2 });
  });

  it("does not overwrite its successor's offsets after its session has expired", async () => {
    assignments[0]!.advance(FIRST, 5);
    group = { memberId: 'successor', generationId: 2, committed: 9 };
    await cluster.time.advance(5_000);
    expect(group).toEqual({ memberId: 'member-3', generationId: 3, committed: 9 });
    expect(assignments.map(({ partitions }) => partitions[0]?.committed)).toEqual([undefined, 9]);
  });

  it('rebalances as the group leader when the topic has new partitions', async () => {
    cluster.leaders = [1, 2, 1];
    await cluster.time.advance(35_000);
    expect(assignments.map(({ partitions }) => partitions.length)).toEqual([2, 3]);
  });

  it('fails if the group leader sends an invalid assignment', async () => {
    const assignment = consumerAssignment.encode(0, { assignedPartitions: [] }).subarray(0, 3);
    cluster.on(syncGroup, () => ({ errorCode: 0, assignment }));
    group.memberId = 'successor';
    expect(await cluster.time.resolve(running)).toMatchObject({ error: { code: 'INCONSISTENT_GROUP_PROTOCOL' } });
  });
});

it('assigns partitions in turn to the members that subscribe to their topic', () => {
  const members = [
    { memberId: 'b', topics: ['x', 'y'] },
    { memberId: 'a', topics: ['x'] },
  ];
  const assigned = assignRoundRobin(members, new Map(Object.entries({ y: 2, x: 3 })));
  const names = assigned.map(({ partitions }) => partitions.map(({ topic, partition }) => topic + partition).join());
  expect(names).toEqual(['x0,x2', 'x1,y0,y1']);
});
