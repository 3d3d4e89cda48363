import { registerBrokerRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { failure, success, ZERO_UUID } from '@milena/model';
import { silentLogger, sleep } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import { BrokerRegistrar } from './broker-registrar';

const DUPLICATE_ID_TIMEOUT_MS = 3_000;
const REQUEST = {
  principal: '',
  clusterId: ZERO_UUID,
  brokerId: 1,
  incarnationId: ZERO_UUID,
  previousBrokerEpoch: -1,
  listeners: [],
  features: [],
  logDirectories: [],
};

it.each([
  [
    'gives up when the id stays taken for longer than a session',
    { heldMs: 5_000, responseMs: 1, electionMs: Infinity },
    false,
  ],
  [
    'keeps trying when the rejection was only delayed',
    { heldMs: 2_500, responseMs: 4_000, electionMs: Infinity },
    true,
  ],
  ['gives up although every response is slow', { heldMs: 9_000, responseMs: 2_000, electionMs: Infinity }, false],
  ['keeps trying when a new controller renews the session', { heldMs: 5_000, responseMs: 1, electionMs: 2_500 }, true],
])('a broker whose id is already registered %s', async (_name, { heldMs, responseMs, electionMs }, isRegistered) => {
  const time = createVirtualTime();
  const unary: ActiveControllerChannel['unary'] = async () => {
    const nowMs = time.nowMs();
    const rejection = { ...failure('DUPLICATE_BROKER_REGISTRATION', ''), controllerEpoch: nowMs < electionMs ? 1 : 2 };
    const response = nowMs < heldMs ? rejection : success({ brokerEpoch: 9 });
    await sleep(time.timers, nowMs === 0 ? 1 : responseMs);
    return { ok: true, value: registerBrokerRpc.encodeResponse(response) };
  };
  const registrar = new BrokerRegistrar({
    clock: time.clock,
    timers: time.timers,
    logger: silentLogger,
    request: REQUEST,
    channel: { unary } as ActiveControllerChannel,
    duplicateIdTimeoutMs: DUPLICATE_ID_TIMEOUT_MS,
    logId: () => undefined,
  });
  expect((await time.resolve(registrar.register()))?.ok).toBe(isRegistered);
});

it.each([
  ['a starting broker gives up', undefined, false],
  ['a running broker waits for its own quorum', 7, true],
])('when foreign controllers reject it, %s', async (_name, formerEpoch, isRegistered) => {
  const time = createVirtualTime();
  const unary: ActiveControllerChannel['unary'] = (_method, request) => {
    const controllersLogId = time.nowMs() < 60_000 ? 2 : 1;
    const isForeign = registerBrokerRpc.decodeRequest(request).logId !== controllersLogId;
    const response = isForeign ? failure('INCONSISTENT_CLUSTER_ID', '') : success({ brokerEpoch: 7 });
    return Promise.resolve({ ok: true, value: registerBrokerRpc.encodeResponse(response) });
  };
  const registrar = new BrokerRegistrar({
    clock: time.clock,
    timers: time.timers,
    logger: silentLogger,
    request: REQUEST,
    channel: { unary } as ActiveControllerChannel,
    duplicateIdTimeoutMs: DUPLICATE_ID_TIMEOUT_MS,
    logId: () => 1,
  });
  expect((await time.resolve(registrar.register(formerEpoch), 120_000))?.ok).toBe(isRegistered);
});
