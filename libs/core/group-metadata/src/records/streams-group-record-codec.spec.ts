import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MalformedInput } from '@milena/bytes';
import type { KeyedBytes } from '@milena/model';
import { GroupsImage } from '../image/groups-image';
import { NO_TASKS } from '../streams-groups/tasks';
import type { StreamsGroupRecord } from './streams-group-record';
import { decodeStreamsGroupRecord, encodeStreamsGroupRecord } from './streams-group-record-codec';

/** The records that Apache Kafka wrote while one stream thread joined, received its tasks and left. */
const KAFKA: readonly KeyedBytes[] = readFileSync(
  join(__dirname, '../../testdata/apache-kafka-4.4-streams-group.hex'),
  'utf8',
)
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map((line) => {
    const [key = '', value = ''] = line.split(' ');
    return { key: Buffer.from(key, 'hex'), value: value === '-' ? null : Buffer.from(value, 'hex') };
  });

const MEMBER = {
  instanceId: 'i',
  rackId: 'r',
  clientId: 'c',
  clientHost: '/h',
  rebalanceTimeoutMs: 60_000,
  topologyEpoch: 1,
  processId: 'p',
  userEndpoint: { host: 'h', port: 65_535 },
  clientTags: [{ key: 'zone', value: 'a' }],
};
const POSITION = {
  epoch: 7,
  previousEpoch: 6,
  state: 'unrevoked',
  assigned: { ...NO_TASKS, active: new Map([['0', new Map([[1, 5]])]]), warmup: new Map([['1', new Map([[2, 0]])]]) },
  revoking: { ...NO_TASKS, standby: new Map([['1', new Map([[3, 0]])]]) },
} as const;
const RECORDS: readonly StreamsGroupRecord[] = [
  { type: 'StreamsGroupMember', groupId: 'g', memberId: 'm', value: MEMBER },
  { type: 'StreamsGroupCurrentMember', groupId: 'g', memberId: 'm', value: POSITION },
];

function decode({ key, value }: KeyedBytes): StreamsGroupRecord {
  const record = decodeStreamsGroupRecord(key.readInt16BE(0), key, value);
  if (record === undefined) throw new Error(`no record of a streams group: ${key.toString('hex')}`);
  return record;
}

describe('streams group records', () => {
  it('encode to the same bytes as in Apache Kafka', () => {
    expect(KAFKA.length).toBeGreaterThan(10);
    for (const bytes of KAFKA) {
      const record = decode(bytes);
      // Kafka's metadata hash has 64 bits, of which a JavaScript number retains 53.
      if (record.type === 'StreamsGroupMetadata' && record.value !== undefined) continue;
      expect(encodeStreamsGroupRecord(record)).toEqual(bytes);
    }
  });

  it('written by Apache Kafka replay to the same group', () => {
    const [groupId = ''] = KAFKA.map((bytes) => decode(bytes).groupId);
    const { streams } = GroupsImage.empty.replay(KAFKA.map(decode)).group(groupId) ?? {};
    expect(streams).toMatchObject({ epoch: 4, assignmentEpoch: 4, validatedTopologyEpoch: 0 });
    expect(streams?.topology?.subtopologies.map(({ subtopologyId }) => subtopologyId)).toEqual(['0', '2']);
    expect(streams?.members.size).toBe(0);
    expect(streams?.holders.size).toBe(0);
  });

  it('round-trip, including tombstones', () => {
    for (const record of RECORDS) {
      expect(decode(encodeStreamsGroupRecord(record))).toEqual(record);
      const forgets = { ...record, value: undefined } as StreamsGroupRecord;
      expect(decode(encodeStreamsGroupRecord(forgets))).toEqual(forgets);
    }
  });

  it('throw MalformedInput on invalid bytes', () => {
    for (const { key } of KAFKA)
      expect(() => decode({ key, value: Buffer.from('0000ff', 'hex') })).toThrow(MalformedInput);
  });
});
