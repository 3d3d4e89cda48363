import type { RegisterBrokerRecord } from '@milena/metadata';
import { offset, ZERO_UUID } from '@milena/model';
import { silentLogger, type UnaryOutcome } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import { BrokerReadiness } from './broker-readiness';
import type { MigrationDriverOptions } from './migration-driver-options';

const TIMEOUT: UnaryOutcome = { ok: false, error: { reason: 'timeout', message: '' } };
const RESPONSE: UnaryOutcome = { ok: true, value: new Uint8Array() };

it.each([
  ['reachable if its handshakes are in progress', true, []],
  ['unreachable if it is silent', false, [1]],
])('a broker whose first probe times out is %s', async (_name, isConnecting, unreachableBrokerIds) => {
  const outcomes = [TIMEOUT, RESPONSE];
  const channel = { isConnecting, unary: () => Promise.resolve(outcomes.shift()), close() {} };
  const readiness = new BrokerReadiness({
    server: { string: () => 'INTERNAL' },
    connector: { connect: () => channel },
    platform: { clock: createVirtualTime().clock, logger: silentLogger },
  } as unknown as MigrationDriverOptions);
  const broker = {
    brokerId: 1,
    brokerEpoch: offset(7),
    listeners: [{ name: 'INTERNAL', host: 'broker1', port: 9094 }],
  };
  readiness.announce({ ...broker, clusterId: ZERO_UUID });
  const facts = await readiness.examine([broker as unknown as RegisterBrokerRecord]);
  expect(facts).toEqual({ announcedBrokerIds: [1], unreachableBrokerIds });
});
