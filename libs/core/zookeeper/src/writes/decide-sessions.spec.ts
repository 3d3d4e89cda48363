import { noZnodes, type ZnodesImage } from '@milena/metadata';
import { decideExpiry } from './decide-sessions';

/** Adds a session that owns the given number of ephemeral znodes. */
function withOwner(before: ZnodesImage, sessionId: number, ephemerals: number): ZnodesImage {
  const znode = { kind: 'create', data: undefined, acl: [], lifetime: { sessionId } } as const;
  const editor = before.withSession(sessionId, { type: 'ZookeeperSessionRecord', timeoutMs: 1, attachment: 1 }).edit();
  for (let index = 0; index < ephemerals; index++) {
    editor.change({ ...znode, path: `/${sessionId}-${index}` }, { zxid: 1, timeMs: 1 });
  }
  return editor.finish();
}

describe('expired sessions', () => {
  const silent = [1, 2, 3, 4].map((sessionId) => ({ sessionId, attachment: 1 }));
  const endedIn = (znodes: ZnodesImage) =>
    decideExpiry(znodes, silent).map((record) => 'sessionId' in record && record.sessionId);

  it('end in batches limited by ephemeral count, and a session above the limit ends alone', () => {
    const znodes = [2_000, 3_000, 1, 0].reduce((before, count, index) => withOwner(before, index + 1, count), noZnodes);
    expect(endedIn(znodes)).toEqual([1, 2]);
    expect(endedIn(withOwner(noZnodes, 3, 5_001))).toEqual([3]);
  });

  it('survive if another connection has resumed them', () => {
    const moved = withOwner(noZnodes, 1, 0).withSession(1, {
      type: 'ZookeeperSessionRecord',
      timeoutMs: 1,
      attachment: 2,
    });
    expect(endedIn(withOwner(moved, 2, 0))).toEqual([2]);
  });
});
