import { encodeMetadataRecord } from '@milena/metadata';
import type { Cipher, Platform } from '@milena/platform';
import { createMemoryObjectService, createVirtualTime } from '@milena/platform/testing';
import { encodeBackupObject, readBackupObject } from './backup-object';
import { MetadataBackup } from './metadata-entries';
import { RecoveryPoint } from './recovery-point';

const KEY = 'backup/metadata/1';
const URL = `s3://bucket/${KEY}`;
const HEADER_BYTES = 7;
/** Authenticates only the context. */
const cipher: Cipher = {
  seal: (bytes, context) => Promise.resolve(Buffer.concat([Buffer.from(context), bytes])),
  open: (bytes, context) =>
    Promise.resolve(
      Buffer.from(bytes).indexOf(context) === 0 ? Buffer.from(bytes.subarray(context.length)) : undefined,
    ),
};

async function written(entries: Iterable<Uint8Array>, options: { cipher: Cipher | undefined }) {
  const time = createVirtualTime();
  const service = createMemoryObjectService(time.timers);
  const store = service.open('s3://bucket');
  const context = { platform: time as unknown as Platform, signal: new AbortController().signal, ...options };
  const body = await time.resolve(encodeBackupObject(context, KEY, entries));
  if (body.ok) await time.resolve(store.put(KEY, body.value, context));
  const read = (onEntry: (entry: Buffer) => void = () => {}) =>
    time.resolve(readBackupObject(context, { store, key: KEY }, onEntry));
  return { service, read };
}

describe('an object of a backup', () => {
  const entries = [1, 2, 3].map((byte) => Buffer.alloc(300_000, byte));

  it('returns the entries of all its blocks', async () => {
    const firstBytes: unknown[] = [];
    const { read } = await written(entries, { cipher });
    expect((await read((entry) => firstBytes.push([entry[0], entry.length]))).ok).toBe(true);
    expect(firstBytes).toEqual([1, 2, 3].map((byte) => [byte, 300_000]));
  });

  it('is corrupt if complete blocks are dropped or exchanged', async () => {
    const { service, read } = await written(entries, { cipher });
    const bytes = service.objects.get(URL)!;
    const blockBytes = 8 + bytes.readUInt32BE(HEADER_BYTES);
    const from = (block: number, end?: number) =>
      bytes.subarray(HEADER_BYTES + block * blockBytes, end && HEADER_BYTES + end * blockBytes);
    for (const blocks of [[from(0, 2)], [from(1)], [from(1, 2), from(0, 1), from(2)]]) {
      service.objects.set(URL, Buffer.concat([bytes.subarray(0, HEADER_BYTES), ...blocks]));
      expect(await read()).toMatchObject({ error: { kind: 'corrupt' } });
    }
  });

  it.each([
    ['an entry', Buffer.of(99)],
    ['a frame of a metadata record', Buffer.of(1, 2, 2, 0)],
    ['a type of metadata record', Buffer.of(1, 1, 127, 0)],
    ['a record that backups did not have', Buffer.of(1, ...encodeMetadataRecord({ type: 'EndTransactionRecord' }))],
  ])('is not corrupt if it has %s of a newer version', async (_, entry) => {
    const { read } = await written([entry], { cipher: undefined });
    const point = new RecoveryPoint('name', false);
    expect(await read((each) => point.add(each))).toMatchObject({
      error: { kind: 'rejected', isUnsupported: true, message: expect.stringContaining('newer version') },
    });
  });

  it('is corrupt if it has a user but is not encrypted', async () => {
    const key = Buffer.from('key');
    const keys = { salt: key, storedKey: key, serverKey: key, iterations: 4096 };
    const user = { type: 'UserScramCredentialRecord', user: 'admin', mechanism: 'SCRAM-SHA-256', ...keys } as const;
    const { read } = await written([encodeMetadataRecord(user)], { cipher: undefined });
    const backup = new MetadataBackup(false);
    expect(await read((entry) => backup.add(entry))).toMatchObject({ error: { kind: 'corrupt' } });
    expect(backup.users.size).toBe(0);
  });
});
