import { offset } from '@milena/model';
import {
  createSnapshotDelta,
  decodeMetadataRecord,
  emptyImage,
  encodeMetadataRecord,
  imageRecords,
  OFFSETS_TOPIC,
  SHARE_STATE_TOPIC,
  TRANSACTION_TOPIC,
  type MetadataImage,
} from './index';

const topicId = 'AAAAAAAAAAAAAAAAAAAABQ';

/** A TopicRecord as early builds wrote it: the frame, the name and the id. */
function earlyRecord(name: string): Buffer {
  const field = (tag: number, text: string) => [tag, text.length, ...Buffer.from(text)];
  return Buffer.from([1, 2, 0, ...field(0x0a, name), ...field(0x12, topicId)]);
}

function loaded(records: readonly Buffer[]): MetadataImage {
  const delta = createSnapshotDelta(emptyImage, { offset: offset(10), epoch: 1 });
  for (const record of records) delta.load(decodeMetadataRecord(record));
  return delta.apply();
}

/** Whether the topic has the legacy key hash, before and after a snapshot. */
function legacyFlags(record: Buffer): unknown[] {
  const image = loaded([record]);
  const restored = loaded([...imageRecords(image)].map(encodeMetadataRecord));
  return [image, restored].map((each) => each.topicById(topicId)?.hasLegacyKeyHash);
}

describe.each([OFFSETS_TOPIC, TRANSACTION_TOPIC, SHARE_STATE_TOPIC])('%s', (name) => {
  it('keeps the legacy key hash if an early build has created it', () => {
    expect(legacyFlags(earlyRecord(name))).toEqual([true, true]);
  });

  it("has Kafka's key hash if it is created now", () => {
    expect(legacyFlags(encodeMetadataRecord({ type: 'TopicRecord', name, topicId }))).toEqual([false, false]);
  });
});

it('encodes any other topic as early builds did', () => {
  expect(encodeMetadataRecord({ type: 'TopicRecord', name: 'orders', topicId })).toEqual(earlyRecord('orders'));
  expect(legacyFlags(earlyRecord('orders'))).toEqual([false, false]);
});
