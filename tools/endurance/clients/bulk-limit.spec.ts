import { createBulkLimit } from './bulk-limit.ts';
import { BULK, BULK_TOPIC, VARIANTS } from './workload.ts';

const variant = VARIANTS['high-throughput']!;
const record = { client: 'c', at: 0, topic: BULK_TOPIC, offset: 0, producer: 'bulk', sentAt: 0 };

it('follows the slowest partition of the slowest group, and never goes back', () => {
  const limitAfter = createBulkLimit(variant);
  const read = (group: string, partition: number, sequence: number) =>
    limitAfter({ ...record, type: 'read', group, partition, sequence });
  for (const partition of [0, 1, 2]) expect(read('app.bulk-classic', partition, 90)).toBeUndefined();
  for (const partition of [0, 1]) expect(read('app.bulk-kip-848', partition, 50)).toBeUndefined();
  expect(read('app.bulk-kip-848', 2, 30)).toBe(30 + BULK.leadRecords);
  expect(read('app.bulk-kip-848', 2, 10)).toBeUndefined();
  expect(read('audit', 2, 70)).toBeUndefined();
  expect(read('app.bulk-kip-848', 2, 70)).toBe(50 + BULK.leadRecords);
});

it('lets the producer lead by at most half of what the topic retains', () => {
  const { partitions, config } = variant.topics[BULK_TOPIC]!;
  expect(BULK.leadRecords * BULK.recordBytes).toBeLessThanOrEqual((partitions * Number(config['retention.bytes'])) / 2);
});
