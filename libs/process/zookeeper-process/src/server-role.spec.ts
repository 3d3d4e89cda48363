import { timestampMs } from '@milena/model';
import { serverRole } from './server-role';

const voter = (id: number, caughtUpMs?: number) => ({
  id,
  logEndOffset: undefined,
  lastFetchTimestamp: undefined,
  lastCaughtUpTimestamp: caughtUpMs === undefined ? undefined : timestampMs(caughtUpMs),
});

describe('the role of node 1', () => {
  it.each([
    [{ mode: 'observer' }, false, 2, []],
    [{ mode: 'follower' }, true, 2, []],
    [{ mode: 'standalone' }, true, 1, [voter(1, 100)]],
    [{ mode: 'leader', syncedFollowers: 1 }, true, 1, [voter(1, 100), voter(2, 100), voter(3, 10), voter(4)]],
  ])('is %j', (role, isController, leaderId, voters) => {
    expect(serverRole({ leaderId, voters }, { nodeId: 1, isController, syncedSinceMs: 50 })).toEqual(role);
  });
});
