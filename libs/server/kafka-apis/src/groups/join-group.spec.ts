import type { JoinGroupRequest, JoinGroupResponse } from '@milena/groups';
import { joinGroup } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const REQUEST = {
  groupId: 'g',
  sessionTimeoutMs: 6000,
  rebalanceTimeoutMs: 60_000,
  memberId: '',
  groupInstanceId: 'static',
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: Buffer.from('m') }],
  reason: 'first',
};
const REJECTED: JoinGroupResponse = {
  error: 'MEMBER_ID_REQUIRED',
  generationId: -1,
  leader: '',
  skipAssignment: false,
  memberId: 'm1',
  members: [],
};

function broker(response: JoinGroupResponse = REJECTED) {
  const fake = new FakeBroker();
  const requested: JoinGroupRequest[] = [];
  fake.groups = {
    joinGroup: (request) => {
      requested.push(request);
      return Promise.resolve(response);
    },
  };
  return { fake, requested };
}

describe('JoinGroup', () => {
  it('passes on every field of the latest version', async () => {
    const { fake, requested } = broker();
    await fake.call(joinGroup, 9, REQUEST);
    expect(requested).toEqual([
      {
        ...REQUEST,
        clientId: 'spec',
        clientHost: '/127.0.0.1',
        requiresKnownMemberId: true,
        supportsSkippingAssignment: true,
      },
    ]);
  });

  it('uses defaults for fields that old versions lack', async () => {
    const { fake, requested } = broker();
    await fake.call(joinGroup, 0, REQUEST);
    expect(requested[0]).toMatchObject({
      rebalanceTimeoutMs: 6000,
      requiresKnownMemberId: false,
      supportsSkippingAssignment: false,
    });
    expect(requested[0]).not.toHaveProperty('groupInstanceId');
    await fake.call(joinGroup, 4, REQUEST);
    expect(requested[1]).toMatchObject({ rebalanceTimeoutMs: 60_000, requiresKnownMemberId: true });
  });

  it('without a generation, returns an empty protocol name before version 7 and null from then on', async () => {
    const { fake } = broker();
    const rejected = { errorCode: errorCode('MEMBER_ID_REQUIRED'), generationId: -1, memberId: 'm1', members: [] };
    expect(await fake.call(joinGroup, 6, REQUEST)).toMatchObject({ ...rejected, protocolName: '' });
    expect(await fake.call(joinGroup, 7, REQUEST)).toMatchObject({ ...rejected, protocolName: null });
  });

  it('returns all members to the group leader', async () => {
    const metadata = Buffer.from('m');
    const { fake } = broker({
      error: 'NONE',
      generationId: 3,
      protocolType: 'consumer',
      protocolName: 'range',
      leader: 'm1',
      skipAssignment: true,
      memberId: 'm1',
      members: [
        { memberId: 'm1', metadata },
        { memberId: 'm2', groupInstanceId: 'static', metadata },
      ],
    });
    expect(await fake.call(joinGroup, 9, REQUEST)).toMatchObject({
      errorCode: 0,
      generationId: 3,
      protocolType: 'consumer',
      protocolName: 'range',
      leader: 'm1',
      skipAssignment: true,
      members: [
        { memberId: 'm1', groupInstanceId: null, metadata },
        { memberId: 'm2', groupInstanceId: 'static', metadata },
      ],
    });
  });
});
