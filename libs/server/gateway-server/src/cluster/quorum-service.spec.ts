import { addVoterRpc, removeVoterRpc } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import type { AddVoterRequest } from '@milena/raft';
import { GatewayFixture, served, testUuid } from '../testing/gateway-fixture';

const facts = { error: 'NONE', epoch: 3, leaderId: 101 } as const;
const newcomer = { nodeId: 104, directoryId: testUuid(4), host: 'new', port: 9093, timeout: { nanos: 900_000_000 } };

describe('voter changes', () => {
  it('forwards AddVoter to the leader', async () => {
    const fixture = await GatewayFixture.with();
    let requested: AddVoterRequest | undefined;
    const response = served(addVoterRpc, (request) => {
      requested = request;
      return success({ type: 'addVoter', ...facts });
    });
    fixture.server('controller', 9093, response);
    expect(await fixture.call('QuorumService/AddVoter', newcomer)).toEqual({});
    expect(requested).toEqual({
      type: 'addVoter',
      voter: { id: 104, directoryId: testUuid(4) },
      endpoint: { host: 'new', port: 9093 },
      timeoutMs: 900,
      ackWhenCommitted: true,
    });
  });

  it("returns the leader's error", async () => {
    const fixture = await GatewayFixture.with();
    const rejection = { type: 'removeVoter', ...facts, error: 'VOTER_NOT_FOUND', message: 'no such voter' } as const;
    fixture.server(
      'controller',
      9093,
      served(removeVoterRpc, () => success(rejection)),
    );
    const request = { nodeId: 104, directoryId: testUuid(4) };
    expect((await fixture.call('QuorumService/RemoveVoter', request)).failure).toMatchObject({
      code: 'VOTER_NOT_FOUND',
      message: 'no such voter',
    });
  });

  it.each([
    ['directory_id', { ...newcomer, directoryId: 'x' }],
    ['host', { ...newcomer, host: '' }],
    ['port', { ...newcomer, port: 70_000 }],
    ['timeout', { ...newcomer, timeout: { seconds: -1n } }],
  ])('rejects a request with an invalid %s without contacting the leader', async (field, request) => {
    const fixture = await GatewayFixture.with();
    expect((await fixture.call('QuorumService/AddVoter', request)).failure?.violations).toMatchObject([{ field }]);
  });
});
