import { join } from 'node:path';
import { offset, type ProducerId, type TimestampMs } from '@milena/model';
import type { Disk } from '@milena/platform';
import { createMemoryDisk } from '@milena/platform/testing';

/** The finalized feature levels. A sample passes them to each writer whose bytes depend on them. */
export type Levels = ReadonlyMap<string, number>;

/** What a node writes for fixed inputs, or the layout of a field, by a name that never changes. */
export type Samples = Readonly<Record<string, string | Uint8Array | null | readonly (Uint8Array | null)[]>>;

export const ROOT = join(__dirname, '..', '..', '..');

export const ID = 'AAAAAAAAAAAAAAAAAAAABQ';
export const OTHER_ID = 'AAAAAAAAAAAAAAAAAAAABg';
export const TIME = 1_700_000_000_000 as TimestampMs;
export const PRODUCER = { producerId: 7 as ProducerId, producerEpoch: 2 };
export const ABORTED = { producerId: 7, firstOffset: offset(11), lastOffset: offset(14), lastStableOffset: offset(15) };
export const LISTENER = { name: 'INTERNAL', host: 'b1', port: 9094, securityProtocol: 'SSL' } as const;
export const ACL = {
  resourceType: 'GROUP',
  resourceName: 'g',
  patternType: 'PREFIXED',
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permissionType: 'DENY',
} as const;
export const OBJECT_NAME = '000000000003-0000000002-0123abcd00000001';
export const REMOTE_LOG = {
  version: 3,
  startOffset: offset(10),
  endOffset: offset(20),
  lastEpoch: 2,
  sizeBytes: 300,
  segmentCount: 1,
  maxTimestamp: TIME,
  manifest: OBJECT_NAME,
};

/** Returns the names and the contents of the files that `write` leaves in an empty directory. */
export async function filesOf(write: (place: { disk: Disk; dir: string }) => unknown): Promise<string> {
  const place = { disk: createMemoryDisk(), dir: '/data' };
  place.disk.makeDirectory(place.dir);
  await write(place);
  const files = place.disk.list(place.dir).map((name) => {
    const file = place.disk.open(`${place.dir}/${name}`, { readOnly: true });
    const content = Buffer.alloc(file.size());
    file.pread(content, 0);
    return `${name}=${content.toString('hex')}`;
  });
  return files.sort().join(' ');
}
