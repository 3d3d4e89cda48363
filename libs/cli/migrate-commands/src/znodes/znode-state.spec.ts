import { OPEN_ACL, READ_ONLY_ACL } from '@milena/zookeeper';
import { copyObstacle, differences, sequenceCounter } from './znode-state';

describe('the state of a znode', () => {
  it.each([0, 7, 2 ** 30, 2_000_000_000, 2 ** 31 - 1])('has the sequence counter %d in its cversion', (counter) => {
    expect(sequenceCounter({ cversion: (2 * counter - 3) | 0, numChildren: 3 })).toBe(counter);
  });

  it.each([
    ['digest', 'ann:x', 'unreadable'],
    ['digest', 'ann:aGFzaA==', undefined],
    ['sasl', 'ann', undefined],
    ['custom', 'ann', 'unsupported-acl'],
  ])('with the ACL %s:%s has the obstacle %s', (scheme, id, kind) => {
    expect(copyObstacle('/a', { data: undefined, acl: [{ permissions: 31, scheme, id }] })?.kind).toBe(kind);
  });

  it('differs in data and ACL, but not in the order of the ACL', () => {
    const znode = { data: undefined, acl: [...OPEN_ACL, ...READ_ONLY_ACL] };
    expect(differences(znode, { data: Buffer.alloc(0), acl: [...READ_ONLY_ACL, ...OPEN_ACL] })).toEqual([]);
    expect(differences(znode, { data: Buffer.alloc(1), acl: OPEN_ACL })).toEqual(['data', 'ACL']);
  });
});
