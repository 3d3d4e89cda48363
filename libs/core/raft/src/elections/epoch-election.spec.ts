import { EpochElection } from './epoch-election';

describe('ballot', () => {
  test('a single voter wins immediately', () => {
    expect(new EpochElection([1], 1, 1).outcome).toBe('won');
  });

  test('a majority wins, and each voter counts once', () => {
    const ballot = new EpochElection([1, 2, 3, 4, 5], 1, 3);
    ballot.record(2, true);
    ballot.record(2, true);
    expect(ballot.outcome).toBe('open');
    ballot.record(9, true);
    expect(ballot.outcome).toBe('open');
    ballot.record(3, true);
    expect(ballot.outcome).toBe('won');
    expect(ballot.grantingIds).toEqual([1, 2, 3]);
  });

  test('is lost when the remaining voters cannot form a majority', () => {
    const ballot = new EpochElection([1, 2, 3], 1, 2);
    ballot.record(2, false);
    expect(ballot.outcome).toBe('open');
    ballot.record(3, false);
    expect(ballot.outcome).toBe('lost');
  });

  test('a recount turns a rejected pre-vote into a granted one', () => {
    const ballot = new EpochElection([1, 2, 3], 1, 2);
    ballot.record(2, false);
    ballot.recount(9);
    expect(ballot.outcome).toBe('open');
    ballot.recount(2);
    expect(ballot.outcome).toBe('won');
  });

  test('stalls when one voter rejects and the rest are unreachable, and recovers when one of them responds', () => {
    const ballot = new EpochElection([1, 2, 3], 1, 2);
    ballot.recordFailure(3);
    expect(ballot.outcome).toBe('open');
    ballot.record(2, false);
    expect(ballot.outcome).toBe('stalled');
    expect(ballot.unrecordedIds).toEqual([3]);
    ballot.record(3, true);
    expect(ballot.outcome).toBe('won');
  });

  test('the vote of a candidate that was removed from the voter set does not count', () => {
    const ballot = new EpochElection([1, 2], 3, 2);
    ballot.record(1, true);
    expect(ballot.outcome).toBe('open');
    ballot.record(2, true);
    expect(ballot).toMatchObject({ outcome: 'won', grantingIds: [1, 2] });
  });
});
