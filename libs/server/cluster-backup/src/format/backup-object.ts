// An object of a backup is a header and a sequence of blocks. The header is the magic number, the format version, and
// whether the blocks are encrypted. A block is its length, its CRC-32C and its bytes, which are a flag for the last block
// and entries with their lengths. The object's key and the block's index are authenticated with each block, so that blocks
// cannot be reordered or dropped, and an old upload cannot be presented as a new one.
import { ByteReader, ByteWriter, crc32c, MalformedInput, UnsupportedFormat } from '@milena/bytes';
import { UnsupportedMetadataRecord } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { TimeSlicer, type ObjectBody, type ObjectStore } from '@milena/platform';
import { corruptObject, newerObject, type RemoteResult } from '@milena/remote-log';
import type { BackupContext } from '../backup-context';
import { storeFailure } from '../store-failure';

/** "MLNB" in ASCII. */
const MAGIC = 0x4d4c4e42;
const FORMAT_VERSION = 1;
/** Encrypting and checksumming a block of this size takes well under a millisecond. */
const BLOCK_BYTES = 256 * 1024;
/** An object is held in memory. The metadata of a million partitions takes about a fifth of this. */
const OBJECT_BYTES_MAX = 1024 * 1024 * 1024;

type Context = Pick<BackupContext, 'platform' | 'cipher' | 'oldCipher' | 'signal'>;

/** Encodes the object `key` in time slices, and encrypts it if the broker has a key. */
export async function encodeBackupObject(
  { platform, cipher, signal }: Context,
  key: string,
  entries: Iterable<Uint8Array>,
): Promise<RemoteResult<ObjectBody>> {
  const header = new ByteWriter();
  header.uint32(MAGIC);
  header.uint16(FORMAT_VERSION);
  header.boolean(cipher !== undefined);
  const pieces = [header.finish()];
  let sizeBytes = header.length;
  let block = newBlock();
  const endBlock = async (isLast: boolean): Promise<void> => {
    const plain = block.finish();
    plain[0] = Number(isLast);
    const bytes = cipher === undefined ? plain : await cipher.seal(plain, `${key}#${pieces.length - 1}`);
    const framed = new ByteWriter(bytes.length + 8);
    framed.uint32(bytes.length);
    framed.uint32(crc32c(bytes));
    framed.bytes(bytes);
    sizeBytes += framed.length;
    pieces.push(framed.finish());
    block = newBlock();
  };
  const slicer = new TimeSlicer(platform);
  for (const entry of entries) {
    block.unsignedVarint(entry.length);
    block.bytes(entry);
    if (block.length >= BLOCK_BYTES) await endBlock(false);
    if (slicer.isDue()) await slicer.pause();
    if (signal.aborted) return { ok: false, error: { kind: 'aborted', message: 'The broker is stopping.' } };
    if (sizeBytes > OBJECT_BYTES_MAX - 2 * BLOCK_BYTES)
      return { ok: false, error: { kind: 'rejected', message: `The object ${key} would exceed 1 GiB.` } };
  }
  await endBlock(true);
  return { ok: true, value: { sizeBytes, next: () => Promise.resolve(pieces.shift()) } };
}

/** Writes the object `key` to the cluster's store, reads it back, and returns its size. */
export async function writeBackupObject(
  context: Context & Pick<BackupContext, 'store'>,
  key: string,
  entries: Iterable<Uint8Array>,
): Promise<Result<number>> {
  const { store, signal } = context;
  const body = await encodeBackupObject(context, key, entries);
  if (!body.ok) return failure('RECORD_LIST_TOO_LARGE', body.error.message);
  const written = await store.put(key, body.value, { signal });
  if (!written.ok) return storeFailure(written.error);
  // Some stores accept a corrupt upload, which would later push the intact ones out.
  const stored = await readBackupObject(context, { store, key }, () => {});
  if (stored.ok) return success(body.value.sizeBytes);
  const deleted = stored.error.kind === 'corrupt' ? await store.delete([key], signal) : undefined;
  if (deleted?.ok !== false) return storeFailure(stored.error);
  return storeFailure({ ...stored.error, message: `${stored.error.message} ${deleted.error.message}` });
}

function newBlock(): ByteWriter {
  const block = new ByteWriter();
  block.boolean(false);
  return block;
}

/**
 * Downloads the object `key`, and passes its entries to `onEntry` in time slices. `onEntry` may throw MalformedInput. After
 * a failure, the caller must discard the entries. An object is `corrupt` also if no key of the broker authenticates it.
 */
export async function readBackupObject(
  context: Context,
  { store, key }: { readonly store: ObjectStore; readonly key: string },
  onEntry: (entry: Buffer) => void,
): Promise<RemoteResult<void>> {
  const bytes = await store.get(key, OBJECT_BYTES_MAX, context.signal);
  if (!bytes.ok) return bytes;
  const rejected = (problem: string): RemoteResult<never> => ({
    ok: false,
    error: { kind: 'rejected', message: `The object ${key} ${problem}.`, isUnsupported: true },
  });
  try {
    const reader = new ByteReader(bytes.value);
    if (reader.uint32() !== MAGIC) throw new MalformedInput('Milena did not write it');
    const version = reader.uint16();
    if (version !== FORMAT_VERSION) return newerObject(key, `it has format version ${version}`);
    const isEncrypted = reader.boolean();
    if (isEncrypted && context.cipher === undefined)
      return rejected("is encrypted. Set the source's remote.log.backup.encryption.key on the brokers");
    // Otherwise anyone who may write to the bucket could supply users and ACLs in an unencrypted object.
    if (!isEncrypted && context.cipher !== undefined)
      throw new MalformedInput('it is not encrypted, but this cluster has a remote.log.backup.encryption.key');
    await readBlocks(context, key, reader, onEntry);
    return { ok: true, value: undefined };
  } catch (error) {
    if (error instanceof UnsupportedMetadataRecord || error instanceof UnsupportedFormat)
      return newerObject(key, error.message);
    if (error instanceof MalformedInput) return corruptObject(key, error.message);
    throw error;
  }
}

async function readBlocks(
  { platform, cipher, oldCipher }: Context,
  key: string,
  reader: ByteReader,
  onEntry: (entry: Buffer) => void,
): Promise<void> {
  const slicer = new TimeSlicer(platform);
  for (let index = 0, isLast = false; !isLast; index += 1) {
    const length = reader.uint32();
    const crc = reader.uint32();
    const bytes = reader.bytes(length);
    if (crc32c(bytes) !== crc) throw new MalformedInput('its checksum does not match');
    const name = `${key}#${index}`;
    const plain =
      cipher === undefined ? bytes : ((await cipher.open(bytes, name)) ?? (await oldCipher?.open(bytes, name)));
    if (plain === undefined)
      throw new MalformedInput('it was altered, or written with another remote.log.backup.encryption.key');
    const block = new ByteReader(plain);
    isLast = block.boolean();
    while (block.remaining > 0) {
      onEntry(block.bytes(block.unsignedVarint()));
      if (slicer.isDue()) await slicer.pause();
    }
    await slicer.pause();
  }
  if (reader.remaining > 0) throw new MalformedInput('it has bytes after its end');
}
