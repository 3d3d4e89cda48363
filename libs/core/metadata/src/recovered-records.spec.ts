import { offset, producerId, ZERO_UUID } from '@milena/model';
import { createSnapshotDelta } from './metadata-delta';
import { emptyImage, type MetadataImage } from './metadata-image';
import type { MetadataRecord } from './metadata-record';
import { recoveredRecords } from './recovered-records';

const topicId = 'AAAAAAAAAAAAAAAAAAAABQ';

function imageOf(records: Iterable<MetadataRecord>): MetadataImage {
  const delta = createSnapshotDelta(emptyImage, { offset: offset(10), epoch: 1 });
  for (const record of records) delta.load(record);
  return delta.apply();
}

function clusterWith(leaderEpoch: number, nextProducerId: number): MetadataImage {
  return imageOf([
    { type: 'TopicRecord', name: 'orders', topicId },
    {
      type: 'PartitionRecord',
      topicId,
      partitionId: 0,
      replicas: [1],
      isr: [1],
      leader: 1,
      leaderEpoch,
      partitionEpoch: 2 * leaderEpoch,
      leaderRecoveryState: 'RECOVERED',
      directories: [ZERO_UUID],
      addingReplicas: [],
      removingReplicas: [],
    },
    { type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: offset(1), nextProducerId: producerId(nextProducerId) },
  ]);
}

it('raises the epochs of a partition and changes nothing else of it', () => {
  const source = clusterWith(3, 1_000);
  expect(imageOf(recoveredRecords(source, [])).partition(topicId, 0)).toEqual({
    ...source.partition(topicId, 0),
    leaderEpoch: 1_000_003,
    partitionEpoch: 1_000_006,
  });
});

it.each([0, 5_000])('skips producer ids if the log has issued %d', (issued) => {
  expect(imageOf(recoveredRecords(clusterWith(0, issued), [])).nextProducerId).toBe(issued + 1e9);
});

it('stays above everything that an abandoned earlier recovery has issued', () => {
  const abandoned = clusterWith(1_000_010, 1e9 + 2_000);
  const recovered = imageOf(recoveredRecords(clusterWith(3, 1_000), [abandoned, emptyImage]));
  expect(recovered.partition(topicId, 0)).toMatchObject({ leaderEpoch: 2_000_010, partitionEpoch: 3_000_020 });
  expect(recovered.nextProducerId).toBe(2e9 + 2_000);
});
