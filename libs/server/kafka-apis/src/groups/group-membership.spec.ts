import { heartbeat, leaveGroup, syncGroup } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const MEMBER = { groupId: 'g', generationId: 3, memberId: 'm1' };

describe('SyncGroup', () => {
  it('passes on the assignments, and the protocol if the version has it', async () => {
    const broker = new FakeBroker();
    const requested: unknown[] = [];
    const assignment = Buffer.from('a');
    broker.groups = {
      syncGroup: (request) => {
        requested.push(request);
        return Promise.resolve({ error: 'NONE', protocolType: 'consumer', protocolName: 'range', assignment });
      },
    };
    const request = { ...MEMBER, assignments: [{ memberId: 'm1', assignment }] };
    const protocol = { protocolType: 'consumer', protocolName: 'range' };
    expect(await broker.call(syncGroup, 5, { ...request, ...protocol })).toMatchObject({ ...protocol, assignment });
    expect(await broker.call(syncGroup, 0, request)).toMatchObject({ errorCode: 0, assignment });
    expect(requested).toEqual([{ ...request, ...protocol }, request]);
  });

  it('is rejected from version 5 on without the protocol type and name (KIP-559)', async () => {
    const request = { ...MEMBER, assignments: [], protocolType: 'consumer' };
    const { errorCode: error } = await new FakeBroker().call(syncGroup, 5, request);
    expect(error).toBe(errorCode('INCONSISTENT_GROUP_PROTOCOL'));
  });
});

describe('Heartbeat', () => {
  it('notifies the member when it must rejoin', async () => {
    const broker = new FakeBroker();
    const requested: unknown[] = [];
    broker.groups = {
      heartbeat: (request) => {
        requested.push(request);
        return Promise.resolve({ error: 'REBALANCE_IN_PROGRESS' });
      },
    };
    const response = await broker.call(heartbeat, 3, { ...MEMBER, groupInstanceId: 'static' });
    await broker.call(heartbeat, 0, MEMBER);
    expect(response.errorCode).toBe(errorCode('REBALANCE_IN_PROGRESS'));
    expect(requested).toEqual([{ ...MEMBER, groupInstanceId: 'static' }, MEMBER]);
  });
});

describe('LeaveGroup', () => {
  function broker() {
    const fake = new FakeBroker();
    const requested: unknown[] = [];
    fake.groups = {
      leaveGroup: (request) => {
        requested.push(request);
        const members = request.members.map(({ memberId, groupInstanceId }) => ({
          memberId,
          ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
          error: memberId === 'm1' ? ('NONE' as const) : ('UNKNOWN_MEMBER_ID' as const),
        }));
        return Promise.resolve({ error: 'NONE', members });
      },
    };
    return { fake, requested };
  }

  it('of one member returns its error at the top level before version 3', async () => {
    const { fake } = broker();
    expect((await fake.call(leaveGroup, 2, { groupId: 'g', memberId: 'm1' })).errorCode).toBe(0);
    const gone = await fake.call(leaveGroup, 0, { groupId: 'g', memberId: 'gone' });
    expect(gone.errorCode).toBe(errorCode('UNKNOWN_MEMBER_ID'));
  });

  it('of several members returns a result for each', async () => {
    const { fake, requested } = broker();
    const members = [
      { memberId: 'm1', reason: 'bye' },
      { memberId: '', groupInstanceId: 'static' },
    ];
    expect(await fake.call(leaveGroup, 5, { groupId: 'g', members })).toMatchObject({
      errorCode: 0,
      members: [
        { memberId: 'm1', groupInstanceId: null, errorCode: 0 },
        { memberId: '', groupInstanceId: 'static', errorCode: errorCode('UNKNOWN_MEMBER_ID') },
      ],
    });
    expect(requested).toEqual([{ groupId: 'g', members }]);
  });

  it('returns a top-level error if another broker coordinates the group', async () => {
    const fake = new FakeBroker();
    fake.groups = { leaveGroup: () => Promise.resolve({ error: 'NOT_COORDINATOR', members: [] }) };
    const code = errorCode('NOT_COORDINATOR');
    expect((await fake.call(leaveGroup, 1, { groupId: 'g', memberId: 'm1' })).errorCode).toBe(code);
    expect(await fake.call(leaveGroup, 3, { groupId: 'g', members: [] })).toMatchObject({ errorCode: code });
  });
});
