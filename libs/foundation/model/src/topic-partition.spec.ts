import { selectPartitions } from './topic-partition';

describe('selectPartitions', () => {
  const orders = { name: 'orders', partitionCount: 11 };

  it('selects the named partitions once and in order, or all', () => {
    expect(selectPartitions(orders, [10, 2, 10])).toEqual({ ok: true, value: [2, 10] });
    expect(selectPartitions({ ...orders, partitionCount: 2 }, [])).toEqual({ ok: true, value: [0, 1] });
  });

  it.each([-1, 11])('rejects partition %d', (partition) => {
    const message = `topic 'orders' has no partition ${partition}, only 0 to 10`;
    expect(selectPartitions(orders, [0, partition])).toMatchObject({ error: { message } });
  });
});
