import { MalformedInput } from '@milena/bytes';
import type { KeyedBytes } from '@milena/model';
import type { CoordinatorRecord } from './coordinator-record';
import { decodeCoordinatorRecord, encodeCoordinatorRecord } from './coordinator-record-codec';

const OFFSET = { offset: 42, leaderEpoch: 3, metadata: 'm', commitTimestamp: 1000 };
const KEY = { type: 'OffsetCommit', groupId: 'g', topic: 't', partition: 7 } as const;
const MEMBER = {
  memberId: 'm-1',
  clientId: 'c',
  clientHost: '/h',
  rebalanceTimeoutMs: 60_000,
  sessionTimeoutMs: 10_000,
  subscription: Buffer.from([1]),
  assignment: Buffer.from([2]),
};
const GROUP = { protocolType: 'consumer', generation: 5, protocol: 'range', leader: 'm-1', stateTimestamp: 9 };

/** Serializes a record that has a key, that is, not a transaction marker. */
function bytesOf(record: CoordinatorRecord): KeyedBytes {
  const entry = encodeCoordinatorRecord(record);
  if ('type' in entry) throw new Error('a marker has no key');
  return entry;
}

describe('group coordinator records', () => {
  it.each<[string, CoordinatorRecord]>([
    ['an offset', { ...KEY, value: OFFSET }],
    ['an offset after a truncation', { ...KEY, value: { ...OFFSET, truncationEpoch: 0 } }],
    ['an expiring one', { ...KEY, value: { ...OFFSET, truncationEpoch: 4, expireTimestamp: 2000 } }],
    ['an offset that is forgotten', { ...KEY, value: undefined }],
    ['a group', { type: 'GroupMetadata', groupId: 'g', value: { ...GROUP, members: [MEMBER] } }],
    [
      'a group of static members',
      { type: 'GroupMetadata', groupId: 'g', value: { ...GROUP, members: [{ ...MEMBER, groupInstanceId: 'i' }] } },
    ],
    ['a group that is forgotten', { type: 'GroupMetadata', groupId: 'g', value: undefined }],
  ])('%s round-trips', (_what, record) => {
    expect(decodeCoordinatorRecord(encodeCoordinatorRecord(record))).toEqual(record);
  });

  it('are written in the versions that all tools read; only an offset with an expiry timestamp uses version 1', () => {
    const versions = (record: CoordinatorRecord) => {
      const { key, value } = bytesOf(record);
      return [key.readInt16BE(0), value?.readInt16BE(0)];
    };
    expect(versions({ ...KEY, value: OFFSET })).toEqual([1, 3]);
    expect(versions({ ...KEY, value: { ...OFFSET, expireTimestamp: 2000 } })).toEqual([1, 1]);
    expect(versions({ type: 'GroupMetadata', groupId: 'g', value: { ...GROUP, members: [] } })).toEqual([2, 3]);
  });

  it('of an unknown type decode as Unknown', () => {
    const key = Buffer.from('000900016700', 'hex');
    expect(decodeCoordinatorRecord({ key, value: Buffer.of(1) })).toEqual({ type: 'Unknown', keyVersion: 9 });
  });

  it('throw MalformedInput on invalid bytes', () => {
    const { key } = bytesOf({ ...KEY, value: OFFSET });
    expect(() => decodeCoordinatorRecord({ key, value: Buffer.from('0003', 'hex') })).toThrow(MalformedInput);
    expect(() => decodeCoordinatorRecord({ key: Buffer.of(0), value: null })).toThrow(MalformedInput);
  });

  it('do not reference the buffers they were decoded from', () => {
    const { key, value } = bytesOf({
      type: 'GroupMetadata',
      groupId: 'g',
      value: { ...GROUP, members: [MEMBER] },
    });
    const record = decodeCoordinatorRecord({ key, value });
    value?.fill(0xff);
    expect(record).toMatchObject({ value: { members: [{ subscription: Buffer.from([1]) }] } });
  });
});
