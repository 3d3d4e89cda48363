import fc from 'fast-check';
import type { WatchEvent } from '../protocol/watch-event';
import type { ZnodeEvent } from '@milena/metadata';
import { WatchRegistry, type WatchKind } from './watch-registry';

const PLENTY = { watcherBytesMax: 1_000_000, totalBytesMax: 1_000_000 };

function fired(registry: WatchRegistry<string>, event: ZnodeEvent): readonly string[] {
  const reported: string[] = [];
  registry.fire(event, (who, { type, path }: WatchEvent) => reported.push(`${who} ${type} ${path}`));
  return reported;
}

describe('watches', () => {
  it('on a znode and its children report its deletion once', () => {
    const registry = new WatchRegistry<string>(PLENTY);
    for (const kind of ['data', 'child', 'persistent'] as const) registry.tryAdd('ann', kind, '/a');
    expect(fired(registry, { type: 'NodeDeleted', path: '/a' })).toEqual(['ann NodeDeleted /a']);
    expect(registry.count).toBe(1);
  });

  it('are counted and listed once per path, and can be removed in slices', () => {
    const registry = new WatchRegistry<string>(PLENTY);
    for (const kind of ['data', 'child'] as const) registry.tryAdd('ann', kind, '/a');
    registry.tryAdd('ann', 'recursive', '/b');
    registry.tryAdd('bob', 'child', '/a');
    const listed = (groups: Iterable<readonly [string, Iterable<string>]>) =>
      Array.from(groups, ([name, members]) => [name, ...members].join(' '));
    expect(listed(registry.byPath())).toEqual(['/a ann bob', '/b ann']);
    expect(listed(registry.byWatcher())).toEqual(['ann /a /b', 'bob /a']);
    expect([registry.watcherCount, registry.pathCount, registry.count]).toEqual([2, 2, 4]);
    expect([registry.forget('ann', 2), registry.count]).toEqual([false, 2]);
    expect(registry.forget('ann', 2)).toBe(true);
    expect([registry.watcherCount, registry.pathCount, registry.count]).toEqual([1, 1, 1]);
  });

  it('are unique per client, kind and path', () => {
    const registry = new WatchRegistry<string>(PLENTY);
    registry.tryAdd('ann', 'data', '/a');
    registry.tryAdd('ann', 'data', '/a');
    registry.tryAdd('bob', 'data', '/a');
    expect(registry.count).toBe(2);
    expect(fired(registry, { type: 'NodeDataChanged', path: '/a' })).toHaveLength(2);
    expect(fired(registry, { type: 'NodeDataChanged', path: '/a' })).toEqual([]);
  });

  it('can be checked and removed by kind', () => {
    const registry = new WatchRegistry<string>(PLENTY);
    registry.tryAdd('ann', 'data', '/a');
    registry.tryAdd('ann', 'child', '/a');
    expect(registry.has('ann', '/a', 'children')).toBe(true);
    expect(registry.remove('ann', '/a', 'children')).toBe(true);
    expect(registry.has('ann', '/a', 'children')).toBe(false);
    expect(registry.remove('ann', '/a', 'any')).toBe(true);
    expect(registry.remove('ann', '/a', 'any')).toBe(false);
  });

  it('are limited per client and in total, and removing one frees capacity', () => {
    const registry = new WatchRegistry<string>({ watcherBytesMax: 450, totalBytesMax: 650 });
    expect([registry.tryAdd('ann', 'data', '/a'), registry.tryAdd('ann', 'data', '/b')]).toEqual([true, true]);
    expect(registry.tryAdd('ann', 'data', '/c')).toBe(false);
    expect([registry.tryAdd('bob', 'data', '/a'), registry.tryAdd('bob', 'data', '/b')]).toEqual([true, false]);
    registry.forget('ann');
    expect(registry.tryAdd('bob', 'data', '/b')).toBe(true);
  });

  it('leave no state behind after any sequence of operations', () => {
    const who = fc.constantFrom('ann', 'bob', 'cid');
    const path = fc.constantFrom('/', '/a', '/a/b', '/a/b/c');
    const kind = fc.constantFrom<WatchKind>('data', 'child', 'persistent', 'recursive');
    const type = fc.constantFrom<ZnodeEvent['type']>('NodeCreated', 'NodeDeleted', 'NodeDataChanged');
    const step = fc.oneof(
      fc.record({ who, path, kind }),
      fc.record({ who, path, remove: fc.constantFrom('data', 'children', 'any') }),
      fc.record({ type, path }),
      fc.record({ who }),
    );
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const registry = new WatchRegistry<string>(PLENTY);
        for (const each of steps) {
          if ('kind' in each) registry.tryAdd(each.who, each.kind, each.path);
          else if ('remove' in each) registry.remove(each.who, each.path, each.remove as 'any');
          else if ('type' in each) fired(registry, each);
          else registry.forget(each.who);
        }
        for (const each of ['ann', 'bob', 'cid']) registry.forget(each);
        const hasFreeSpaceAgain = registry.tryAdd('ann', 'data', `/${'x'.repeat(499_800)}`);
        return registry.count === 1 && hasFreeSpaceAgain;
      }),
      { seed: 1 },
    );
  });
});
