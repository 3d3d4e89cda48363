import { extendCrc32c } from '@milena/bytes';
import type { DiskFile } from '@milena/platform';
import { BATCH_HEADER_BYTES, computeBatchCrc, readBatchHeader, type BatchHeader } from '@milena/record-batch';
import type { BatchBoundary } from '../segments/batch-boundary';
import type { ReadSteps } from '../base/read-steps';

const PIECE_BYTES = 1024 * 1024;

type Allocate = (bytes: number) => Buffer;

/**
 * A batch that is read piece by piece, so that its readers need little memory however many they are. `verify` reads it once
 * and notes the CRC after each piece, which then verifies any piece that is read again.
 */
export class LargeBatch {
  /** The CRC after the header, and after each piece. */
  readonly #crcs: number[];

  /** `head` has the bytes of the header, which replace those of the file. The caller may correct its leader epoch. */
  constructor(
    private readonly file: DiskFile,
    readonly start: BatchBoundary,
    readonly head: Buffer,
  ) {
    this.#crcs = [computeBatchCrc(head)];
  }

  get header(): BatchHeader {
    return readBatchHeader(this.head);
  }

  contains(position: number): boolean {
    return position >= this.start.position && position < this.start.position + this.header.sizeInBytes;
  }

  /** Returns whether the CRC of the batch matches. */
  *verify(allocate: Allocate): ReadSteps<boolean> {
    const { sizeInBytes, crc } = this.header;
    const buffer = allocate(PIECE_BYTES);
    for (let index = 0; index * PIECE_BYTES < sizeInBytes; index += 1)
      this.#crcs.push((yield* this.#read(index, buffer)).crc);
    return this.#crcs.at(-1) === crc;
  }

  /** Reads the piece that contains the file's `position`. Returns undefined if it has changed since `verify`. */
  *readPiece(
    position: number,
    allocate: Allocate,
  ): ReadSteps<{ readonly position: number; readonly bytes: Buffer } | undefined> {
    const index = Math.floor((position - this.start.position) / PIECE_BYTES);
    const piece = yield* this.#read(index, allocate(PIECE_BYTES));
    return piece.crc === this.#crcs[index + 1] ? piece : undefined;
  }

  *#read(index: number, buffer: Buffer): ReadSteps<{ position: number; bytes: Buffer; crc: number }> {
    const position = this.start.position + index * PIECE_BYTES;
    const target = buffer.subarray(0, Math.min(PIECE_BYTES, this.header.sizeInBytes - index * PIECE_BYTES));
    const bytes = target.subarray(0, yield { file: this.file, position, target, skipsCopy: true });
    if (index === 0) this.head.copy(bytes);
    const crc = extendCrc32c(this.#crcs[index] ?? 0, index === 0 ? bytes.subarray(BATCH_HEADER_BYTES) : bytes);
    return { position, bytes, crc };
  }
}
