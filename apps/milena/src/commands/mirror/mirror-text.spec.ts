import { create } from '@bufbuild/protobuf';
import { MirrorPartitionSchema, MirrorTopicSchema } from '@milena/proto/admin/mirror';
import { cutoverWarnings } from './mirror-text';

const topic = (missedOffsetCount: bigint) => create(MirrorTopicSchema, { name: 'topics/orders', missedOffsetCount });
const partition = (partitionIndex: number, lastStableOffset: bigint | undefined) =>
  create(MirrorPartitionSchema, { topic: 'topics/orders', partitionIndex, lastStableOffset, endOffset: 9n });

it('warns of nothing after a cutover without open transactions, or whose offsets are not confirmed', () => {
  expect(cutoverWarnings([topic(0n)], [partition(0, 9n), partition(1, undefined)])).toEqual([]);
});

it('warns of missed offsets, and of the transactions that a cutover aborts', () => {
  expect(cutoverWarnings([topic(2n)], [partition(0, 9n), partition(1, 0n), partition(2, 8n)])).toEqual([
    expect.stringContaining('topic orders has missed 2 offsets'),
    expect.stringContaining('open transactions of 2 partitions, such as orders-1 from offset 0 on'),
  ]);
});
