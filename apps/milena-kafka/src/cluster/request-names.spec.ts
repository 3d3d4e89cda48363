import { ByteReader } from '@milena/bytes';
import { produce, readRequestHeader } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { randomUuid, type Uuid } from '@milena/model';
import { namesIn } from './request-names';

const idOf = (byte: number): Uuid => randomUuid((length) => Buffer.alloc(length, byte));
const ORDERS = idOf(1);
const image = { topicById: (id: Uuid) => (id === ORDERS ? { name: 'orders' } : undefined) } as MetadataImage;

function topicsOfProduce(apiVersion: number, topic: { name: string } | { topicId: Uuid }): string[] {
  const body = { acks: -1, timeoutMs: 0, topicData: [{ ...topic, partitionData: [{ index: 0, records: null }] }] };
  const reader = new ByteReader(produce.encodeRequest({ apiVersion, correlationId: 0, clientId: null }, body));
  readRequestHeader(reader);
  return [...namesIn(produce.decodeRequest(reader, apiVersion), image).topics];
}

describe('the topics of a Produce request', () => {
  it('are its names up to version 12', () => expect(topicsOfProduce(12, { name: 'bills' })).toEqual(['bills']));

  it('are found by id from version 13, without the empty name', () =>
    expect(topicsOfProduce(13, { topicId: ORDERS })).toEqual(['orders']));

  it('lack an unknown id', () => expect(topicsOfProduce(13, { topicId: idOf(2) })).toEqual([]));
});
