import { offset, producerId, uuidFromBytes } from '@milena/model';
import { decodeMetadataRecord, encodeMetadataRecord } from './codec/metadata-record-codec';
import { noDeletedTopics } from './deleted-topics';
import { imageRecords } from './image-records';
import { createDelta, createSnapshotDelta } from './metadata-delta';
import { emptyImage, type MetadataImage } from './metadata-image';
import type { MetadataRecord } from './metadata-record';
import type { ProducerIdsRecord } from './records/producer-record-types';
import { recoveredRecords } from './recovered-records';

const topicId = uuidFromBytes(Buffer.alloc(16, 1));
const deletion: MetadataRecord[] = [
  { type: 'TopicRecord', name: 'orders', topicId },
  { type: 'RemoveTopicRecord', topicId },
];

function allocation(next: number): ProducerIdsRecord {
  return { type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: offset(1), nextProducerId: producerId(next) };
}

function replayed(base: MetadataImage, records: readonly MetadataRecord[]): MetadataImage {
  const delta = createDelta(base);
  records.forEach((record, index) => delta.replay(record, offset(base.provenance.offset + 1 + index), 1));
  return delta.apply();
}

function loaded(records: Iterable<MetadataRecord>): MetadataImage {
  const delta = createSnapshotDelta(emptyImage, { offset: offset(10), epoch: 1 });
  for (const record of records) delta.load(decodeMetadataRecord(encodeMetadataRecord(record)));
  return delta.apply();
}

/** The first unaffected producer ids of the name that `deletion` deletes, and of another name. */
function firstIds({ deletedTopics }: MetadataImage): unknown[] {
  return ['orders', 'payments'].map((name) => deletedTopics.firstUnaffectedProducerId(name));
}

it.each([
  ['no producer ids', []],
  ['producer ids', [allocation(1000), allocation(2000)]],
])('a snapshot of a cluster with %s retains the deleted names', (_, allocations) => {
  const image = replayed(emptyImage, [...deletion, ...allocations]);
  expect(firstIds(image)).toEqual([undefined, 0]);
  expect(firstIds(loaded(imageRecords(image)))).toEqual([undefined, 0]);
});

it('a snapshot from Apache Kafka or an older version covers only the producer ids that are allocated later', () => {
  const adopted = loaded([allocation(3000)]);
  expect(firstIds(adopted)).toEqual([3000, 3000]);
  const later = replayed(adopted, [allocation(4000), ...deletion]);
  expect(firstIds(loaded(imageRecords(later)))).toEqual([undefined, 3000]);
});

it('a quorum recovery, which may have lost topics, covers only the producer ids that are allocated later', () => {
  const recovered = loaded(recoveredRecords(replayed(emptyImage, [allocation(1000)]), []));
  expect(firstIds(recovered)).toEqual([recovered.nextProducerId, recovered.nextProducerId]);
});

it('an aborted metadata transaction deletes no name', () => {
  const records: MetadataRecord[] = [
    { type: 'BeginTransactionRecord', name: 'deletion' },
    ...deletion,
    { type: 'AbortTransactionRecord', reason: 'failover' },
  ];
  expect(firstIds(replayed(emptyImage, records))).toEqual([0, 0]);
});

it('forgets none of 100,000 names, and stays below 200 kB', () => {
  const names = Array.from({ length: 100_000 }, (_, index) => `topic-${index}`);
  const filter = names.reduce((before, name) => before.with(name), noDeletedTopics);
  const record = { ...allocation(0), deletedTopics: filter.toFields() };
  expect(encodeMetadataRecord(record).length).toBeLessThan(200_000);
  const { deletedTopics } = loaded([record]);
  expect(names.filter((name) => deletedTopics.firstUnaffectedProducerId(name) !== undefined)).toEqual([]);
});

it('has the hash function that existing snapshots were written with', () => {
  // The check value of CRC-32C is 0xe3069283.
  expect(noDeletedTopics.with('123456789').toFields().nameHashes).toEqual([0x9283]);
});
