import { ZERO_UUID } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import {
  decodeQuorumState,
  encodeQuorumState,
  QUORUM_STATE_FILE,
  readQuorumState,
  UnusableQuorumState,
  writeQuorumState,
} from './quorum-state-file';

const DIR = '/logs/__cluster_metadata-0';
const DIRECTORY_ID = 'q0dWYbT3T0SVNzu4XMNe4w';
const state = { leaderId: 2, leaderEpoch: 7, votedId: 3, votedDirectoryId: DIRECTORY_ID };

/** The file as written by a Kafka 3.x node with static voters. */
const KAFKA_VERSION_0 =
  '{"clusterId":"","leaderId":2,"leaderEpoch":4,"votedId":-1,"appliedOffset":0,' +
  '"currentVoters":[{"voterId":1},{"voterId":2},{"voterId":3}],"data_version":0}';
const KAFKA_VERSION_1 =
  '{"leaderId":2,"leaderEpoch":7,"votedId":3,"votedDirectoryId":"q0dWYbT3T0SVNzu4XMNe4w","data_version":1}';

/** Strips the checksum, the last field, which leaves the line that Kafka writes. */
const withoutChecksum = (line: string): string => line.replace(/,"crc32c":"[0-9a-f]{8}"}$/, '}');

it('writes the line that Kafka writes, in both versions, and a checksum', () => {
  const line = encodeQuorumState(state, { dataVersion: 1 });
  expect(withoutChecksum(line)).toBe(KAFKA_VERSION_1);
  expect(decodeQuorumState(line)).toEqual(state);
  expect(() => decodeQuorumState(line.replace('"votedId":3', '"votedId":2'))).toThrow(/checksum/);
  const voted = { leaderId: 2, leaderEpoch: 4, votedId: -1, votedDirectoryId: ZERO_UUID };
  expect(withoutChecksum(encodeQuorumState(voted, { dataVersion: 0, voterIds: [1, 2, 3] }))).toBe(KAFKA_VERSION_0);
});

it('reads the line that Kafka writes, in both versions and with a line end', () => {
  expect(decodeQuorumState(KAFKA_VERSION_1)).toEqual(state);
  expect(decodeQuorumState(`${KAFKA_VERSION_0}\n`)).toEqual({
    leaderId: 2,
    leaderEpoch: 4,
    votedId: -1,
    votedDirectoryId: ZERO_UUID,
  });
});

it.each([
  ['a version it does not know', KAFKA_VERSION_1.replace('"data_version":1', '"data_version":2'), /data_version 2/],
  ['no version', '{"leaderId":2,"leaderEpoch":7,"votedId":3}', /data_version/],
  ['text that is cut off', KAFKA_VERSION_1.slice(0, 40), /not JSON/],
  ['nothing', '', /not JSON/],
  ['a negative epoch', KAFKA_VERSION_1.replace('"leaderEpoch":7', '"leaderEpoch":-1'), /leaderEpoch/],
  ['a vote that is text', KAFKA_VERSION_1.replace('"votedId":3', '"votedId":"3"'), /votedId/],
  ['a directory that is no uuid', KAFKA_VERSION_1.replace(DIRECTORY_ID, 'x'), /votedDirectoryId/],
])('KAFKA-15412: rejects %s, because a forgotten vote could elect two leaders', (_what, text, message) => {
  expect(() => decodeQuorumState(text)).toThrow(UnusableQuorumState);
  expect(() => decodeQuorumState(text)).toThrow(message);
});

it('returns undefined before the first election', () => {
  expect(readQuorumState(createMemoryDisk(), DIR)).toBeUndefined();
});

it('KAFKA-14273: keeps the new state across a power failure once the write has resolved', async () => {
  const disk = createMemoryDisk();
  disk.makeDirectory(DIR);
  await disk.fsyncDirectory('/');
  await disk.fsyncDirectory('/logs');
  await writeQuorumState(disk, DIR, state, { dataVersion: 1 });
  await writeQuorumState(disk, DIR, { ...state, leaderEpoch: 8 }, { dataVersion: 1 });
  disk.crash();
  expect(readQuorumState(disk, DIR)).toEqual({ ...state, leaderEpoch: 8 });
  expect(disk.list(DIR)).toEqual([QUORUM_STATE_FILE]);
});

it('keeps the old state when power fails before the write has resolved', async () => {
  const disk = createMemoryDisk();
  disk.makeDirectory(DIR);
  await disk.fsyncDirectory('/');
  await disk.fsyncDirectory('/logs');
  await writeQuorumState(disk, DIR, state, { dataVersion: 1 });
  const write = writeQuorumState(disk, DIR, { ...state, leaderEpoch: 8 }, { dataVersion: 1 });
  disk.crash();
  void write.catch(() => undefined);
  expect(readQuorumState(disk, DIR)).toEqual(state);
});

it('rejects when the sync fails', async () => {
  const disk = createMemoryDisk();
  disk.makeDirectory(DIR);
  disk.fail({ operation: 'fdatasync', code: 'EIO' });
  await expect(writeQuorumState(disk, DIR, state, { dataVersion: 1 })).rejects.toThrow(/EIO/);
});
