import { describeQuorumRpc } from '@milena/cluster-protocol';
import { type Endpoint, type ErrorName, failure, NO_NODE, offset, success } from '@milena/model';
import { createMemoryNetwork, createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import type { DescribeQuorumResponse } from '@milena/raft';
import { createQuorumLeaderChannel, type LeaderCall } from './quorum-leader-channel';

/** The call under test, apart from the DescribeQuorum request that precedes a change. */
const rpc = { ...describeQuorumRpc, method: '/milena.test.v1.TestService/Call' };

const endpointOf = (nodeId: number): Endpoint => ({ host: `controller-${nodeId}`, port: 9093 });

/** Sets up controllers 1 to 3, of which `leaderId` is the leader. The test controls their responses. */
function setUp() {
  const time = createVirtualTime();
  const random = createSeededRandom(5);
  const network = createMemoryNetwork({ clock: time.clock, timers: time.timers, random });
  const platform = { clock: time.clock, timers: time.timers, random };
  const fixture = { leaderId: NO_NODE, error: 'NONE' as ErrorName, isSilent: false, calls: [] as number[] };
  const channel = createQuorumLeaderChannel({
    platform,
    connector: network.join('cli').connector,
    bootstrap: [1, 2].map(endpointOf),
  });
  const serve = (nodeId: number) => {
    const process = network.join(`controller-${nodeId}`);
    const server = process.server(9093);
    server.unary(rpc.method, () => {
      fixture.calls.push(nodeId);
      const { leaderId, isSilent } = fixture;
      if (isSilent) return new Promise(() => undefined);
      const isLeader = nodeId === leaderId;
      const response: DescribeQuorumResponse = {
        type: 'describeQuorum',
        error: isLeader ? fixture.error : 'NOT_LEADER_OR_FOLLOWER',
        epoch: 3,
        leaderId,
        clusterId: 'cluster',
        voters: [],
        observers: [],
        ...(leaderId === NO_NODE ? {} : { leaderEndpoint: endpointOf(leaderId) }),
      };
      return Promise.resolve(success(rpc.encodeResponse(response)));
    });
    server.start();
    return { process, server };
  };
  const send = async (kind: LeaderCall['kind'], timeoutMs = 2_000, alreadyMade?: ErrorName) => {
    const call = { kind, timeoutMs, ...(alreadyMade === undefined ? {} : { alreadyMade }) };
    const requested = channel.send(rpc, { type: 'describeQuorum' }, call);
    const response = await time.resolve(requested, timeoutMs + 100);
    return response.ok ? response.value.error : response.error.code;
  };
  return { ...time, time, network, fixture, serve, send, channel };
}

it('follows the leader hint of a controller that is not the leader', async () => {
  const { fixture, serve, send } = setUp();
  [1, 3].forEach(serve);
  fixture.leaderId = 3;
  expect(await send('lookup')).toBe('NONE');
  expect(fixture.calls).toEqual([1, 3]);
});

it('speaks of the quorum, not of a partition, if no controller is the leader', async () => {
  const { serve, channel, time } = setUp();
  [1, 2].forEach(serve);
  const response = await time.resolve(
    channel.send(rpc, { type: 'describeQuorum' }, { kind: 'lookup', timeoutMs: 100 }),
    200,
  );
  expect(response).toEqual(
    failure('LEADER_NOT_AVAILABLE', 'controller controller-2:9093 is not the leader of the quorum'),
  );
});

it("returns the leader's error unchanged", async () => {
  const { fixture, serve, send } = setUp();
  serve(1);
  Object.assign(fixture, { leaderId: 1, error: 'DUPLICATE_VOTER' });
  expect(await send('change')).toBe('DUPLICATE_VOTER');
  expect(fixture.calls).toEqual([1]);
});

it('skips controllers that are down', async () => {
  const { network, fixture, serve, send } = setUp();
  network.join('controller-1');
  serve(2);
  fixture.leaderId = 2;
  expect(await send('lookup')).toBe('NONE');
});

it('sends a query to each controller once, and retries a change until there is a leader', async () => {
  const { fixture, serve, send, timers } = setUp();
  [1, 2].forEach(serve);
  expect(await send('lookup')).toBe('LEADER_NOT_AVAILABLE');
  expect(fixture.calls).toEqual([1, 2]);
  timers.after(500, () => (fixture.leaderId = 2));
  expect(await send('change')).toBe('NONE');
  fixture.leaderId = NO_NODE;
  expect(await send('change')).toBe('LEADER_NOT_AVAILABLE');
});

it('retries a read until a leader responds, when a controller is unresponsive or cannot confirm its leadership', async () => {
  const { fixture, serve, send, timers } = setUp();
  [1, 2].forEach(serve);
  Object.assign(fixture, { leaderId: 1, isSilent: true });
  timers.after(1_500, () => (fixture.isSilent = false));
  expect(await send('read', 4_000)).toBe('NONE');
  Object.assign(fixture, { leaderId: 1, error: 'REQUEST_TIMED_OUT' });
  timers.after(500, () => Object.assign(fixture, { leaderId: 2, error: 'NONE' }));
  expect(await send('read', 4_000)).toBe('NONE');
  fixture.leaderId = NO_NODE;
  expect(await send('read')).toBe('LEADER_NOT_AVAILABLE');
});

it('tries an unresponsive controller only once per pass, even if others name it as the leader', async () => {
  const { fixture, serve, send, network } = setUp();
  const silent = network.join('controller-1').server(9093);
  let requested = 0;
  silent.unary(rpc.method, () => {
    requested += 1;
    return new Promise(() => undefined);
  });
  silent.start();
  serve(2);
  fixture.leaderId = 1;
  expect(await send('lookup', 10_000)).toBe('LEADER_NOT_AVAILABLE');
  expect(requested).toBe(1);
});

it('does not retry a change that may have been applied', async () => {
  const { fixture, serve, send } = setUp();
  [1, 2].forEach(serve);
  Object.assign(fixture, { leaderId: 1, isSilent: true });
  expect(await send('change')).toBe('REQUEST_TIMED_OUT');
  expect(fixture.calls).toEqual([1]);
});

it('retries a change that may have been applied if `alreadyMade` is set, and treats that error as success', async () => {
  const { network, fixture, serve, send } = setUp();
  const dying = network.join('controller-1');
  const server = dying.server(9093);
  server.unary(rpc.method, () => {
    dying.crash();
    return new Promise(() => undefined);
  });
  server.start();
  serve(2);
  Object.assign(fixture, { leaderId: 2, error: 'DUPLICATE_VOTER' });
  expect(await send('change', 2_000, 'DUPLICATE_VOTER')).toBe('NONE');
  expect(fixture.calls).toEqual([2]);
  expect(await send('change', 2_000, 'DUPLICATE_VOTER')).toBe('DUPLICATE_VOTER');
});

it('tries the next controller when one is not serving', async () => {
  const { network, fixture, serve, send } = setUp();
  const stopping = network.join('controller-1').server(9093);
  stopping.unary(rpc.method, () => Promise.resolve(failure('BROKER_NOT_AVAILABLE', 'stopping')));
  stopping.start();
  serve(2);
  fixture.leaderId = 2;
  expect(await send('change')).toBe('NONE');
});

it('repeats a change that the leader rejects as overtaken, with its new high watermark', async () => {
  const { network, send } = setUp();
  const server = network.join('controller-1').server(9093);
  const tokens: unknown[] = [];
  const described = () => {
    const facts = { error: 'NONE', epoch: 3, leaderId: 1, clusterId: 'cluster', voters: [], observers: [] } as const;
    const highWatermark = offset(10 + tokens.length);
    return Promise.resolve(success(rpc.encodeResponse({ type: 'describeQuorum', ...facts, highWatermark })));
  };
  server.unary(describeQuorumRpc.method, described);
  server.unary(rpc.method, (_, { metadataOffset }) =>
    tokens.push(metadataOffset) > 1 ? described() : Promise.resolve(failure('INVALID_UPDATE_VERSION', 'late')),
  );
  server.start();
  expect([await send('change'), tokens]).toEqual(['NONE', [10, 11]]);
});
