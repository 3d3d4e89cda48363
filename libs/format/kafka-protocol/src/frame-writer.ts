import { materializeBytes, ByteWriter, type LazyBytes } from '@milena/bytes';
import type { Frame } from './frame';

/** Byte ranges of at least this size become separate pieces of the frame. Smaller ones are cheaper to copy. */
const VIEW_BYTES_MIN = 4096;

interface Splice {
  /** Position in the written bytes at which the view is inserted. */
  readonly position: number;
  readonly view: Buffer | LazyBytes;
}

/** Writes a frame: values go to `out`, large byte ranges are spliced in as views when the frame is finished. */
export class FrameWriter {
  readonly out: ByteWriter;
  readonly #splices: Splice[] = [];

  constructor(capacity = 256) {
    this.out = new ByteWriter(capacity);
  }

  /** Appends bytes, without copying them if they are large. They must not change until the frame has been sent. */
  view(bytes: Buffer | LazyBytes): void {
    if (bytes.length < VIEW_BYTES_MIN) this.out.bytes(materializeBytes(bytes));
    else this.#splices.push({ position: this.out.length, view: bytes });
  }

  /** Returns the pieces of the frame in order. The writer must not be used afterwards. */
  finish(): Frame {
    const written = this.out.finish();
    const pieces: (Buffer | LazyBytes)[] = [];
    let from = 0;
    for (const { position, view } of this.#splices) {
      if (position > from) pieces.push(written.subarray(from, position));
      pieces.push(view);
      from = position;
    }
    if (from < written.length) pieces.push(written.subarray(from));
    return pieces;
  }
}
