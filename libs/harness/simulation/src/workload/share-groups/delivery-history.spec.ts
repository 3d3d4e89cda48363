import { createWorld } from '../../world';
import { DeliveryHistory, type Acknowledgement, type Delivery } from './delivery-history';

const FIRST: Delivery = {
  partition: 0,
  offset: 7,
  deliveryCount: 1,
  memberId: 'a',
  sentMs: -20,
  receivedMs: -10,
  leaderEpoch: 4,
};
/** Requested after the acknowledgement of `FIRST`, which is confirmed at time 0. */
const SECOND: Delivery = { ...FIRST, deliveryCount: 2, memberId: 'b', sentMs: 10, receivedMs: 20 };

/** A history in which `FIRST` has been delivered. */
function setUp() {
  const world = createWorld(1);
  const history = new DeliveryHistory(world, { deliveryCountLimit: 3, lockMs: 1_000 });
  history.delivered([FIRST]);
  const acknowledge = (type: Acknowledgement['type'], { isConfirmed = true, sentMs = -5 } = {}): void => {
    history.acknowledging([{ delivery: FIRST, type }]);
    history.acknowledged({ delivery: FIRST, type }, { isConfirmed, sentMs, newestLeaderEpoch: 4 });
  };
  return { history, acknowledge, found: () => world.violation?.invariant.slice(0, 3) };
}

it.each([
  ['an accept', 'SH1', 'accept', {}],
  ['a reject, by the next leader', 'SH1', 'reject', { leaderEpoch: 5 }],
  ['an accept, by a deposed leader', undefined, 'accept', { leaderEpoch: 3 }],
  ['an accept, for a request that was sent before', undefined, 'accept', { sentMs: -1 }],
  ['a release', undefined, 'release', {}],
  ['a release, with the same delivery count', 'SH3', 'release', { deliveryCount: 1 }],
  ['a release, beyond the limit', 'SH3', 'release', { deliveryCount: 4 }],
] as const)('checks a delivery after %s: %s', (_what, invariant, type, change) => {
  const { history, acknowledge, found } = setUp();
  acknowledge(type);
  history.delivered([{ ...SECOND, ...change }]);
  expect(found()).toBe(invariant);
});

it('allows a delivery after an accept that was not confirmed', () => {
  const { history, acknowledge, found } = setUp();
  acknowledge('accept', { isConfirmed: false });
  history.delivered([SECOND]);
  expect(found()).toBeUndefined();
});

it.each([
  ['while the lock is held', 'SH2', {}],
  ['when the lock may have expired', undefined, { receivedMs: 980 }],
  ['by the next leader', undefined, { leaderEpoch: 5 }],
] as const)('checks a delivery to another member %s: %s', (_what, invariant, change) => {
  const { history, acknowledge, found } = setUp();
  history.delivered([{ ...SECOND, ...change }]);
  acknowledge('accept', { isConfirmed: false, sentMs: 2_000 });
  expect(found()).toBe(invariant);
});

it('reports a last attempt that includes other records', () => {
  const { history, found } = setUp();
  history.delivered([
    { ...SECOND, deliveryCount: 3 },
    { ...FIRST, offset: 8 },
  ]);
  expect(found()).toBe('SH4');
});

it.each([
  [1, 'SH6'],
  [2, undefined],
])('checks a released record that finished after %d lost fetches: %s', (lostFetches, invariant) => {
  const { history, acknowledge, found } = setUp();
  acknowledge('release');
  for (let lost = 0; lost < lostFetches; lost += 1) history.fetchLost(0);
  history.finished(0, 7);
  expect(found()).toBe(invariant);
});

it.each([
  ['reject', 'deadLettered', undefined],
  ['reject', 'notDeadLettered', 'SH7'],
  ['accept', 'deadLettered', 'SH7'],
  ['accept', 'notDeadLettered', undefined],
] as const)('checks a record after a %s that is %s: %s', (type, outcome, invariant) => {
  const { history, acknowledge, found } = setUp();
  acknowledge(type);
  history[outcome](0, 7);
  expect(found()).toBe(invariant);
});
