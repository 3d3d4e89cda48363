import { atLeastOneRecord } from './at-least-one-record';
import { callMemory } from './call-memory';

describe('the cache of recent calls', () => {
  it('counts a rejected ZooKeeper request among the znode calls, where it cannot evict an admin call', () => {
    expect(callMemory(atLeastOneRecord([]))).toEqual({ kind: 'znodes', cost: 1 });
  });

  it('counts an admin call apart from the znode calls', () => {
    const records = [{ type: 'FeatureLevelRecord', name: 'kraft.version', featureLevel: 1 }] as const;
    expect(callMemory(records)).toEqual({ kind: 'metadata', cost: 1 });
  });
});
