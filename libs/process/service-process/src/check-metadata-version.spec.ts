import { encodeMetadataRecord } from '@milena/metadata';
import { offset, timestampMs } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { BOOTSTRAP_CHECKPOINT_FILE } from '@milena/raft-driver';
import { encodeBatch } from '@milena/record-batch';
import { checkMetadataVersion } from './check-metadata-version';

const DIR = '/data/__cluster_metadata-0';
const SEGMENT = '00000000000000000000.log';
const SNAPSHOT = '00000000000000000050-0000000002.checkpoint';
const GARBAGE = Buffer.alloc(100, 0xff);

function batch(value: Uint8Array): Buffer {
  const records = [{ value: Buffer.from(value) }];
  return encodeBatch({ partitionLeaderEpoch: 2, timestamp: timestampMs(1), baseOffset: offset(0), records });
}

function level(featureLevel: number, name = 'metadata.version'): Buffer {
  return batch(encodeMetadataRecord({ type: 'FeatureLevelRecord', name, featureLevel }));
}

function check(files: Readonly<Partial<Record<string, readonly Buffer[]>>>): void {
  const disk = createMemoryDisk();
  disk.makeDirectory(DIR);
  for (const [name, batches = []] of Object.entries(files)) {
    disk.open(`${DIR}/${name}`, { create: true }).pwrite(Buffer.concat(batches), 0);
  }
  checkMetadataVersion(disk, '/data');
}

it.each([
  ['in a segment', { [SEGMENT]: [level(27), level(30), level(31, 'other.version')] }],
  ['in a snapshot', { [SNAPSHOT]: [level(30)] }],
  ['that `storage format` chose', { [BOOTSTRAP_CHECKPOINT_FILE]: [level(30)] }],
  ['before a torn write', { [SEGMENT]: [level(30), GARBAGE] }],
])('rejects an old metadata.version %s', (_, files) => {
  expect(() => check(files)).toThrow('has metadata.version 30, but this version needs at least 31');
});

it.each([
  ['an empty directory', {}],
  ['the current level', { [SEGMENT]: [level(1, 'group.version'), level(31)] }],
  ['a level that was upgraded', { [BOOTSTRAP_CHECKPOINT_FILE]: [level(27)], [SEGMENT]: [level(27), level(31)] }],
  ['a snapshot that is ahead of an old log', { [SEGMENT]: [level(27)], [SNAPSHOT]: [level(31)] }],
  ['a corrupt log, which recovery handles', { [SEGMENT]: [GARBAGE] }],
  ['an unknown record type', { [SEGMENT]: [batch(Buffer.from([1, 127, 127]))] }],
])('accepts %s', (_, files) => {
  expect(() => check(files)).not.toThrow();
});
