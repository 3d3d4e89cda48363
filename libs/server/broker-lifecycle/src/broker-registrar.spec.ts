import { registerBrokerRpc } from '@milena/cluster-protocol';
import { failure, success, ZERO_UUID } from '@milena/model';
import { silentLogger } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import type { ActiveControllerChannel } from '@milena/raft-driver';
import { BrokerRegistrar } from './broker-registrar';

const PATIENCE_MS = 3_000;
const REQUEST = {
  ...{ principal: '', clusterId: ZERO_UUID, brokerId: 1, incarnationId: ZERO_UUID, previousBrokerEpoch: -1 },
  ...{ listeners: [], features: [], logDirectories: [], formerIncarnationIds: [] },
};

it.each([
  ['gives up when the holder outlives a session', { heldMs: 5_000, answerMs: 1, electionMs: Infinity }, false],
  ['does not for a refusal that was long on its way', { heldMs: 2_500, answerMs: 4_000, electionMs: Infinity }, true],
  ['does not for the session that a new controller gives', { heldMs: 5_000, answerMs: 1, electionMs: 2_500 }, true],
])('a broker whose id is taken %s', async (_name, { heldMs, answerMs, electionMs }, isRegistered) => {
  const time = createVirtualTime();
  const unary: ActiveControllerChannel['unary'] = async () => {
    const nowMs = time.nowMs();
    const answer = nowMs < heldMs ? failure('DUPLICATE_BROKER_REGISTRATION', '') : success({ brokerEpoch: 9 });
    await new Promise<void>((resolve) => time.timers.after(nowMs === 0 ? 1 : answerMs, resolve));
    return { ok: true, value: registerBrokerRpc.encodeResponse(answer) };
  };
  const registrar = new BrokerRegistrar({
    ...{ clock: time.clock, timers: time.timers, logger: silentLogger, request: REQUEST },
    channel: { unary } as ActiveControllerChannel,
    holderPatienceMs: PATIENCE_MS,
    controllerEpoch: () => (time.nowMs() < electionMs ? 1 : 2),
  });
  expect((await time.resolve(registrar.register()))?.ok).toBe(isRegistered);
});
