import { type Endpoint, failure, offset, type Result, success } from '@milena/model';
import { silentLogger } from '@milena/platform';
import {
  createMemoryNetwork,
  createSeededRandom,
  createVirtualTime,
  type MemoryServer,
} from '@milena/platform/testing';
import { createActiveControllerChannel } from './active-controller-channel';
import type { LeaderInfo } from './quorum-view';

const METHOD = '/milena.controller.v1.ControllerService/CreateTopics';
const REQUEST = new Uint8Array([1, 2, 3]);
const endpointOf = (nodeId: number): Endpoint => ({ host: `controller-${nodeId}`, port: 9093 });

function setUp(bootstrap: readonly number[]) {
  const time = createVirtualTime();
  const random = createSeededRandom(3);
  const network = createMemoryNetwork({ clock: time.clock, timers: time.timers, random });
  let leader: LeaderInfo = { leaderId: undefined, epoch: 1 };
  let activeId: number | undefined;
  const calls: number[] = [];
  const recipientsOf = new Map<number, number[]>();
  const client = network.join('broker-1');
  const channel = createActiveControllerChannel({
    platform: { clock: time.clock, timers: time.timers, random, logger: silentLogger },
    connector: client.connector,
    metadataLog: { leader: () => leader, highWatermark: () => offset(Math.floor(time.clock.monotonicMs())) },
    bootstrap: bootstrap.map(endpointOf),
  });
  const serve = (nodeId: number): { server: MemoryServer; crash(): void } => {
    const process = network.join(`controller-${nodeId}`);
    const server = process.server(9093);
    server.unary(METHOD, ([id = 0]) => {
      calls.push(nodeId);
      recipientsOf.set(id, [...(recipientsOf.get(id) ?? []), nodeId]);
      const response = nodeId === activeId ? success(Buffer.from(`by ${nodeId}`)) : failure('NOT_CONTROLLER', 'not me');
      return Promise.resolve(response);
    });
    server.start();
    return { server, crash: () => process.crash() };
  };
  const call = (timeoutMs = 2000) => time.resolve(channel.unary(METHOD, REQUEST, timeoutMs), timeoutMs + 100);
  return {
    time,
    network,
    channel,
    calls,
    recipientsOf,
    serve,
    call,
    activate: (nodeId: number | undefined) => (activeId = nodeId),
    know: (leaderId: number) => (leader = { leaderId, epoch: leader.epoch + 1, endpoint: endpointOf(leaderId) }),
  };
}

const text = (outcome: Awaited<ReturnType<ReturnType<typeof setUp>['call']>>): string =>
  outcome.ok ? Buffer.from(outcome.value).toString() : `${outcome.error.reason}: ${outcome.error.message}`;

it('calls only the leader that the metadata log reports', async () => {
  const { serve, activate, know, call, calls } = setUp([1, 2]);
  [1, 2, 3].forEach(serve);
  activate(3);
  know(3);
  expect(text(await call())).toBe('by 3');
  expect(calls).toEqual([3]);
});

it('repeats an overtaken request on the same controller, with its new high watermark', async () => {
  const { time, network, serve, know, call, calls } = setUp([2]);
  serve(2);
  const fence = time.clock.monotonicMs() + 100;
  const server = network.join('controller-1').server(9093);
  server.unary(METHOD, (_, { metadataOffset = 0 }) =>
    Promise.resolve(metadataOffset > fence ? success(Buffer.from('done')) : failure('INVALID_UPDATE_VERSION', 'late')),
  );
  server.start();
  know(1);
  expect(await call(30)).toMatchObject({ error: { failure: { code: 'NOT_CONTROLLER', message: 'late' } } });
  expect(text(await call())).toBe('done');
  expect(calls).toEqual([]);
});

it.each([1, 2])('does not start every call at controller %i after it has stopped responding', async (silent) => {
  const { serve, activate, call, network } = setUp([1, 2]);
  [1, 2].forEach(serve);
  activate(silent);
  await call();
  network.pause(`controller-${silent}`);
  activate(3 - silent);
  await call();
  expect(text(await call())).toBe(`by ${3 - silent}`);
});

it.each([200, 800])('reports the error of the known leader, not of a standby, after %i ms', async (ms) => {
  const { serve, know, time, channel, network } = setUp([1]);
  serve(1);
  const leader = network.join('controller-2').server(9093);
  leader.unary(METHOD, () => Promise.resolve(failure('NOT_CONTROLLER', 'the migration was rolled back')));
  leader.start();
  know(2);
  expect(text(await time.resolve(channel.unary(METHOD, REQUEST, ms)))).toContain('the migration was rolled back');
});

it('finds the active controller among the bootstrap servers while no leader is known', async () => {
  const { serve, activate, call, calls } = setUp([1, 2, 3]);
  [1, 2, 3].forEach(serve);
  activate(2);
  expect(text(await call())).toBe('by 2');
  expect(calls.length).toBeLessThanOrEqual(3);
});

it('tries every bootstrap server within one round for each of several concurrent calls', async () => {
  const { serve, activate, time, channel, recipientsOf } = setUp([1, 2, 3, 4, 5]);
  [1, 2, 3, 4, 5].forEach(serve);
  activate(3);
  const responses = Array.from({ length: 20 }, (_, id) => channel.unary(METHOD, new Uint8Array([id]), 2000));
  for (const response of responses) expect(text(await time.resolve(response))).toBe('by 3');
  for (const nodeIds of recipientsOf.values()) expect(nodeIds).toEqual([...new Set(nodeIds)]);
});

it('starts with the controller that responded to the last call', async () => {
  const { serve, activate, call, calls } = setUp([1, 2, 3]);
  [1, 2, 3].forEach(serve);
  activate(2);
  await call();
  calls.length = 0;
  expect(text(await call())).toBe('by 2');
  expect(text(await call())).toBe('by 2');
  expect(calls).toEqual([2, 2]);
});

it('tries the others when the known leader is down, and switches as soon as the metadata log reports a new one', async () => {
  const { serve, activate, know, call, time, channel, calls } = setUp([1, 2]);
  serve(2);
  know(1);
  const response = channel.unary(METHOD, REQUEST, 2000);
  await time.advance(100);
  serve(3);
  activate(3);
  know(3);
  const outcome = await time.resolve(response);
  expect(text(outcome)).toBe('by 3');
  expect(calls).toContain(2);
  expect(text(await call())).toBe('by 3');
});

describe('a controller that fails during a call', () => {
  function setUpDying(response: () => Promise<Result<Uint8Array>> = () => new Promise(() => {})) {
    const fixture = setUp([]);
    const ids: (string | undefined)[] = [];
    const serveNoting = (nodeId: number, handle: () => Promise<Result<Uint8Array>>) => {
      const process = fixture.network.join(`controller-${nodeId}`);
      const server = process.server(9093);
      server.unary(METHOD, (_request, { callId }) => {
        ids.push(callId);
        return handle();
      });
      server.start();
      return process;
    };
    const dying = serveNoting(1, response);
    fixture.know(1);
    return { ...fixture, ids, dying, serveNoting };
  }

  it('causes a retry on the next controller with the same call id', async () => {
    const { time, channel, know, ids, dying, serveNoting } = setUpDying();
    const response = channel.unary(METHOD, REQUEST, 2000);
    await time.advance(50);
    dying.crash();
    await time.advance(300);
    serveNoting(2, () => Promise.resolve(success(Buffer.from('by 2'))));
    know(2);
    expect(text(await time.resolve(response))).toBe('by 2');
    expect(ids).toEqual([expect.any(String), ids[0]]);
    await time.resolve(channel.unary(METHOD, REQUEST, 2000));
    expect(ids[2]).not.toBe(ids[0]);
  });

  it('leaves the outcome unknown when no controller takes over in time', async () => {
    const { time, channel, dying } = setUpDying();
    const response = channel.unary(METHOD, REQUEST, 2000);
    await time.advance(50);
    dying.crash();
    const outcome = await time.resolve(response, 2500);
    expect(outcome.ok ? undefined : outcome.error.reason).toBe('reset');
    expect(time.nowMs()).toBeGreaterThanOrEqual(2000);
  });

  it('causes a retry on the next controller when it only loses leadership', async () => {
    const lost = failure('REQUEST_TIMED_OUT', 'leadership was lost before the commit');
    const { time, channel, know, ids, serveNoting } = setUpDying(() => Promise.resolve(lost));
    const response = channel.unary(METHOD, REQUEST, 2000);
    await time.advance(50);
    serveNoting(2, () => Promise.resolve(success(Buffer.from('by 2'))));
    know(2);
    expect(text(await time.resolve(response))).toBe('by 2');
    expect(new Set(ids).size).toBe(1);
  });

  it('causes a retry on the next controller after the attempt timeout when it never responds', async () => {
    const { time, channel, know, serveNoting } = setUpDying();
    const response = channel.unary(METHOD, REQUEST, 30_000);
    await time.advance(1000);
    serveNoting(2, () => Promise.resolve(success(Buffer.from('by 2'))));
    know(2);
    expect(text(await time.resolve(response, 10_000))).toBe('by 2');
  });
});

it("returns a controller's rejection of the request itself", async () => {
  const { network, time, channel, know } = setUp([]);
  const server = network.join('controller-1').server(9093);
  server.unary(METHOD, () => Promise.resolve(failure('INVALID_REQUEST', 'no such thing')));
  server.start();
  know(1);
  const outcome = await time.resolve(channel.unary(METHOD, REQUEST, 2000));
  expect(outcome.ok ? undefined : outcome.error.failure?.code).toBe('INVALID_REQUEST');
});

it('fails within its timeout when there is no active controller', async () => {
  const { serve, time, channel } = setUp([1]);
  serve(1);
  const start = time.nowMs();
  const outcome = await time.resolve(channel.unary(METHOD, REQUEST, 500), 1000);
  expect(outcome.ok).toBe(false);
  expect(time.nowMs() - start).toBeLessThanOrEqual(760);
  expect(time.nowMs() - start).toBeGreaterThanOrEqual(500);
});

it('reaches a controller that was restarted since the last call', async () => {
  const { serve, activate, know, call } = setUp([]);
  const first = serve(1);
  activate(1);
  know(1);
  expect(text(await call())).toBe('by 1');
  first.crash();
  serve(1);
  const second = await call();
  const third = second.ok ? second : await call();
  expect(text(third)).toBe('by 1');
});

it('cancels in-flight calls when closed', async () => {
  const { serve, time, channel } = setUp([1]);
  serve(1);
  const response = channel.unary(METHOD, REQUEST, 5000);
  await time.advance(30);
  channel.close();
  const outcome = await time.resolve(response, 1000);
  expect(outcome.ok ? undefined : outcome.error.reason).toBe('cancelled');
});

it("reports the controller's own error when the deadline cuts a later attempt short", async () => {
  const { time, network, call } = setUp([1]);
  const server = network.join('controller-1').server(9093);
  const late = failure('REQUEST_TIMED_OUT', 'ZooKeeper is down');
  server.unary(METHOD, () => new Promise((resolve) => time.timers.after(1_500, () => resolve(late))));
  server.start();
  expect(text(await call(2_000))).toContain('ZooKeeper is down');
});
