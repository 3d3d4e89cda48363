import type { Transform } from 'node:stream';
import type zlib from 'node:zlib';
import type { DecompressInto } from './codec';

/** A zlib stream with the private fields that Node's own synchronous functions use (docs/internals/private-apis.md). */
interface Engine extends Transform, zlib.Zlib {
  readonly _handle: {
    writeSync(
      flush: number,
      input: Buffer,
      inputStart: number,
      inputBytes: number,
      output: Buffer,
      outputStart: number,
      outputBytes: number,
    ): void;
  };
  /** After a write: the unused bytes of the output, then those of the input. */
  readonly _writeState: Uint32Array;
}

export interface ReusedContextOptions {
  readonly create: () => Transform;
  /** The flush mode that makes the decoder report a truncated frame. */
  readonly finishFlush: number;
  /** Prepares the stream for the next frame, after a complete one. */
  readonly reset: ((engine: zlib.ZlibReset) => void) | undefined;
  readonly compressSync: (bytes: Buffer) => Buffer;
}

/**
 * Returns a function that decompresses frame after frame with one zlib context. Node's public functions allocate a
 * stream, a context and an output buffer for each frame, which costs more than decompressing a batch of 16 KiB.
 * Returns undefined if the private API does not behave as expected in this version of Node.js.
 */
export function reusedZlibContext(options: ReusedContextOptions): DecompressInto | undefined {
  const { create, finishFlush, reset } = options;
  let idle: Engine | undefined;
  const decompressInto: DecompressInto = (bytes, output, bytesMax) => {
    // Without input, a reused context could still report the previous frame as complete.
    if (bytes.length === 0) return 'corrupt';
    // The stream reports a corrupt frame in `errored` at once, and as an event later.
    const engine = idle ?? (create().on('error', () => {}) as Engine);
    idle = undefined;
    // The spare byte distinguishes content of exactly `bytesMax` from longer content.
    engine._handle.writeSync(finishFlush, bytes, 0, bytes.length, output, 0, bytesMax + 1);
    if (engine.errored !== null) return 'corrupt';
    const outputLeft = engine._writeState[0] ?? 0;
    if (outputLeft === 0 || engine._writeState[1] !== 0) {
      // A context that stopped inside a frame must not see the bytes of another producer.
      engine.destroy();
      return outputLeft === 0 ? 'too large' : 'corrupt';
    }
    reset?.(engine as Engine & zlib.ZlibReset);
    idle = engine;
    return bytesMax + 1 - outputLeft;
  };
  return passesSelfTest(decompressInto, options) ? decompressInto : undefined;
}

function passesSelfTest(decompressInto: DecompressInto, { compressSync }: ReusedContextOptions): boolean {
  const content = Buffer.from('self-test');
  const frame = compressSync(content);
  const output = Buffer.alloc(content.length + 1);
  const run = (bytes: Buffer) => decompressInto(bytes, output.fill(0), content.length);
  const decodes = () => run(frame) === content.length && output.subarray(0, content.length).equals(content);
  try {
    return decodes() && decodes() && run(frame.subarray(0, -1)) === 'corrupt' && decodes();
  } catch {
    return false;
  }
}
