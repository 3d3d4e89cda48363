import type { UploadSource } from '@milena/log-store';
import { invariant, type Failure, type Result } from '@milena/model';
import type { ObjectBody } from '@milena/platform';
import type { RemoteSegment } from '../format/manifest';
import { objectKey } from '../format/object-keys';
import { encodeIndex, linkedSegment, type Chunk } from '../format/segment-index';
import { readChunks, type RemoteAccess } from '../read-objects';
import type { RemoteResult } from '../remote-result';
import { ChunkTable } from './chunk-table';
import { putVerified } from './put-verified';

/** The read-back downloads this many chunks per request, and holds no more in memory. */
const CHUNKS_PER_READ = 4;

/** Slows an upload down. */
export interface UploadPacer {
  /** The most bytes to send after one pause. It keeps the pauses of a low rate shorter than the store's timeout. */
  pieceBytesMax(): number;
  /** Resolves to true when `bytes` may be sent or read back, or to false if the upload must end. */
  pause(bytes: number, direction: 'send' | 'read-back'): Promise<boolean>;
}

/** A segment to upload. */
export interface SegmentUpload {
  readonly name: string;
  /** The name of the last segment of the remote log; empty if it has none. */
  readonly previous: string;
  readonly source: UploadSource;
  /** The size of a chunk, unless one batch is larger. */
  readonly chunkBytes: number;
  readonly pacer: UploadPacer;
}

/** The uploaded segment, the failure of the store, or the failure of the local log (`sourceError`). */
export type SegmentOutcome = RemoteResult<RemoteSegment> | { readonly ok: false; readonly sourceError: Failure };

/** Streams a segment to `NAME.log`, reads it back, and then writes `NAME.index`. Objects may remain after a failure. */
export async function writeSegment(access: RemoteAccess, upload: SegmentUpload): Promise<SegmentOutcome> {
  const { store, partition, signal } = access;
  const { name, source } = upload;
  const body = new SegmentBody(upload);
  const key = objectKey(partition, name, 'log');
  const written = await store.put(key, body, { signal });
  if (!written.ok) return body.sourceError === undefined ? written : { ok: false, sourceError: body.sourceError };
  const chunks = body.table.finish();
  invariant(chunks.at(-1)?.endOffset === source.endOffset, 'an upload must end with its last batch', { key });
  const verified = await verifySegment(access, { name, chunks }, (bytes) => upload.pacer.pause(bytes, 'read-back'));
  if (!verified.ok) return verified;
  const index = {
    ...source,
    chunks,
    baseOffset: source.startOffset,
    minTimestamp: body.table.minTimestamp,
    // A modification time may have a fraction.
    retentionTimestamp: Math.max(-1, Math.ceil(source.retentionTimestamp)),
    previous: upload.previous,
  };
  const bytes = encodeIndex(partition, name, index);
  const indexed = await putVerified(access, { name, kind: 'index', bytes });
  return indexed.ok ? { ok: true, value: linkedSegment(name, index, bytes) } : indexed;
}

/** The batches of a segment, of which it holds one slice at a time. */
class SegmentBody implements ObjectBody {
  readonly sizeBytes: number;
  readonly table: ChunkTable;
  sourceError: Failure | undefined;
  readonly #slices: AsyncIterator<Result<Buffer>>;
  readonly #pacer: UploadPacer;
  #unsent: Buffer = Buffer.alloc(0);

  constructor({ source, chunkBytes, pacer }: SegmentUpload) {
    this.sizeBytes = source.sizeBytes;
    this.table = new ChunkTable(source.startOffset, chunkBytes);
    this.#slices = source.slices()[Symbol.asyncIterator]();
    this.#pacer = pacer;
  }

  async next(): Promise<Uint8Array | undefined> {
    if (this.#unsent.length === 0) {
      const slice = await this.#slices.next();
      if (slice.done === true) return undefined;
      if (!slice.value.ok) return void (this.sourceError = slice.value.error);
      this.#unsent = slice.value.value;
      this.table.add(this.#unsent);
    }
    const piece = this.#unsent.subarray(0, this.#pacer.pieceBytesMax());
    this.#unsent = this.#unsent.subarray(piece.length);
    return (await this.#pacer.pause(piece.length, 'send')) ? piece : undefined;
  }
}

/** Downloads the segment `name`, and checks its chunks. Before each request it calls `pause`, and ends if that is false. */
export async function verifySegment(
  access: RemoteAccess,
  { name, chunks }: { readonly name: string; readonly chunks: readonly Chunk[] },
  pause: (bytes: number) => Promise<boolean> | boolean = () => true,
): Promise<RemoteResult<void>> {
  // A read returns the chunks before a corrupt one, so the next read begins with that one and fails.
  for (let verified = 0; verified < chunks.length;) {
    const run = chunks.slice(verified, verified + CHUNKS_PER_READ);
    const bytes = run.reduce((sum, { length }) => sum + length, 0);
    if (!(await pause(bytes)))
      return { ok: false, error: { kind: 'aborted', message: `The upload of the segment ${name} was cancelled.` } };
    const read = await readChunks(access, name, run);
    if (!read.ok) return read;
    verified += read.value.chunks.length;
  }
  return { ok: true, value: undefined };
}
