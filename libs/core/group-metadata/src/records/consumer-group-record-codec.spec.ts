import { MalformedInput } from '@milena/bytes';
import type { ConsumerGroupRecord } from './consumer-group-record';
import { decodeConsumerGroupRecord, encodeConsumerGroupRecord } from './consumer-group-record-codec';

const TOPIC = 'AAAAAAAAAAAAAAAAAAAAAw';
const MEMBER = {
  instanceId: 'i',
  rackId: 'r',
  clientId: 'c',
  clientHost: '/h',
  rebalanceTimeoutMs: 60_000,
  topicNames: ['t'],
  topicPattern: 'u.*',
  serverAssignor: 'range',
};
const CLASSIC = { sessionTimeoutMs: 9_000, protocols: [{ name: 'range', metadata: Buffer.from([1, 2]) }] };
const POSITION = {
  epoch: 7,
  previousEpoch: 6,
  state: 'unrevoked',
  assigned: new Map([[TOPIC, new Map([[0, 5]])]]),
  revoking: new Map([[TOPIC, new Map([[3, 4]])]]),
} as const;

const RECORDS: readonly ConsumerGroupRecord[] = [
  { type: 'ConsumerGroupMetadata', groupId: 'g', value: { epoch: 7, topicsHash: 12 } },
  { type: 'ConsumerGroupMember', groupId: 'g', memberId: 'm', value: MEMBER },
  { type: 'ConsumerGroupMember', groupId: 'g', memberId: 'm', value: { ...MEMBER, classic: CLASSIC } },
  { type: 'ConsumerGroupTargetMetadata', groupId: 'g', value: { assignmentEpoch: 7, assignedAtMs: 99 } },
  { type: 'ConsumerGroupTargetMember', groupId: 'g', memberId: 'm', value: new Map([[TOPIC, new Set([0, 1])]]) },
  { type: 'ConsumerGroupCurrentMember', groupId: 'g', memberId: 'm', value: POSITION },
  { type: 'ConsumerGroupPattern', groupId: 'g', pattern: 'u.*', value: { topics: ['u1'], version: 5, timestamp: 99 } },
];

function decode({ key, value }: { readonly key: Buffer; readonly value: Buffer | null }) {
  return decodeConsumerGroupRecord(key.readInt16BE(0), key, value);
}

describe('consumer group records (KIP-848)', () => {
  it('round-trip, including tombstones', () => {
    for (const record of RECORDS) {
      expect(decode(encodeConsumerGroupRecord(record))).toEqual(record);
      const forgets = { ...record, value: undefined } as ConsumerGroupRecord;
      expect(decode(encodeConsumerGroupRecord(forgets))).toEqual(forgets);
    }
  });

  it('use the key versions of Kafka', () => {
    const kinds = RECORDS.map((record) => encodeConsumerGroupRecord(record).key.readInt16BE(0));
    expect(kinds).toEqual([3, 5, 5, 6, 7, 8, 16]);
  });

  it('encode the current assignment as Kafka 4.4 does', () => {
    const id = '00000000000000000000000000000003';
    const bytes = [
      ...['0000', '00000007', '00000006', '01'],
      // One topic with one partition, and its assignment epoch in tag 0.
      ...['02', id, '02', '00000000', '01', '00', '05', '02', '00000005'],
      ...['02', id, '02', '00000003', '01', '00', '05', '02', '00000004'],
      '00',
    ];
    const encoded = encodeConsumerGroupRecord({
      type: 'ConsumerGroupCurrentMember',
      groupId: 'g',
      memberId: 'm',
      value: POSITION,
    });
    expect(encoded.value?.toString('hex')).toBe(bytes.join(''));
  });

  it('fall back to the member epoch when assignment epochs are absent (before 4.3)', () => {
    const id = '00000000000000000000000000000003';
    const { key } = encodeConsumerGroupRecord({
      type: 'ConsumerGroupCurrentMember',
      groupId: 'g',
      memberId: 'm',
      value: POSITION,
    });
    const value = Buffer.from(`0000${'00000007'}${'00000006'}00${`02${id}020000000000`}0100`, 'hex');
    expect(decode({ key, value })).toMatchObject({
      value: { state: 'stable', assigned: new Map([[TOPIC, new Map([[0, 7]])]]) },
    });
  });

  it('throw MalformedInput on invalid bytes', () => {
    for (const record of RECORDS) {
      const { key } = encodeConsumerGroupRecord(record);
      expect(() => decode({ key, value: Buffer.from('0000ff', 'hex') })).toThrow(MalformedInput);
    }
  });
});
