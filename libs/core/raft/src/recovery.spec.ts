import { offset } from '@milena/model';
import { AHEAD_OF_RECOVERY, isAheadOfRecovery } from './recovery';
import { sampleRequests } from './testing/sample-requests';
import { startedQuorum } from './testing/started-quorum';

const end = (at: number, epoch: number) => ({ offset: offset(at), epoch });
const RECOVERIES = [
  { epoch: 1_000, sourceEnd: end(50, 5) },
  { epoch: 2_000, sourceEnd: end(9_000, 1_001) },
];

it.each([
  ['an empty log', end(0, 0), false],
  ['the source itself', end(50, 5), false],
  ['a longer log of an earlier epoch, whose tail was never committed', end(70, 4), false],
  ['a longer log', end(51, 5), true],
  ['a shorter log of a later epoch', end(45, 6), true],
  ['a log that followed the first recovery', end(9_000, 1_001), false],
  ['a log that is ahead of the second recovery', end(9_001, 1_001), true],
  ['a log that followed both recoveries', end(20_000, 2_000), false],
])('decides whether %s is ahead of a recovery', (_, logEnd, isAhead) => {
  expect(isAheadOfRecovery(RECOVERIES, logEnd)).toBe(isAhead);
});

it('hides the epoch from a replica whose heartbeat shows that it is ahead of a recovery', () => {
  const cluster = startedQuorum({ settleMs: 100 });
  Object.assign(cluster.node(3).log, { recoveries: () => RECOVERIES });
  const heartbeat = { ...sampleRequests.fetch, fetchOffset: offset(0), lastFetchedEpoch: 0, unflushedEnd: end(51, 5) };
  expect(cluster.send(3, heartbeat)).toMatchObject({ error: AHEAD_OF_RECOVERY, epoch: 0 });
});
