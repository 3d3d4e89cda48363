import { NO_EPOCH } from '@milena/model';
import { findLostEpochs, type TieredCluster } from './tiering-progress';

/** One broker, whose replica starts at offset 3 and has leader epochs from `firstEpochAt` on. */
function cluster(firstEpochAt: number, logEndOffset = 9): TieredCluster {
  const tiered = { topicId: 'id', topic: 'events', partition: 0 };
  const epochAt = (offset: number) => (offset < firstEpochAt ? NO_EPOCH : 1);
  const broker = { host: 'broker-1', replica: () => ({ ...tiered, logStartOffset: 3, logEndOffset, epochAt }) };
  return { checkers: { partitions: [tiered] }, brokers: [broker] } as unknown as TieredCluster;
}

describe('findLostEpochs', () => {
  it('reports a replica whose first record has no leader epoch', () => {
    expect(findLostEpochs(cluster(4))).toMatch(/^P6: broker-1 .* events-0$/);
  });

  it('accepts a replica with all epochs, and an empty one without any', () => {
    const found = { complete: findLostEpochs(cluster(3)), empty: findLostEpochs(cluster(Infinity, 3)) };
    expect(found).toEqual({ complete: undefined, empty: undefined });
  });
});
