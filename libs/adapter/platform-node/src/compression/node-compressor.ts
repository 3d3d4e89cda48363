import type { CompressionCodec, Compressor } from '@milena/platform';
import type { Codec, Codecs, Decompressed } from './codec';
import { WorkSlots } from './work-slots';

/** Maximum concurrent calls, so that two of libuv's four threads stay free for fsyncs. */
const RUNNING_MAX = 2;
/**
 * Frames up to these sizes are decompressed on the event loop, which takes a fraction of a millisecond. Using a thread
 * would cost more than the work itself: several times as much for the batches of a few KiB that most producers send.
 */
const SMALL_BYTES = { compressed: 16 * 1024, content: 128 * 1024 } as const;
/**
 * A frame that expands beyond both limits, as a decompression bomb does, goes to a separate queue that runs one frame
 * at a time.
 */
const THREAD_POOL_LIMITS = { bytes: 4 * 1024 * 1024, ratio: 8 } as const;

/** The state that a compressor shares with the views returned by `timed`. */
interface Shared {
  readonly codecs: Codecs;
  readonly loaded: Map<CompressionCodec, Codec>;
  readonly slots: WorkSlots;
  readonly slotOfLarge: WorkSlots;
}

class NodeCompressor implements Compressor {
  constructor(
    private readonly shared: Shared,
    private readonly onWork?: (ms: number) => void,
  ) {}

  timed(onWork: (ms: number) => void): Compressor {
    return new NodeCompressor(this.shared, onWork);
  }

  decompress(name: CompressionCodec, bytes: Buffer, bytesMax: number): Decompressed | Promise<Decompressed> {
    const codec = this.shared.loaded.get(name);
    if (codec !== undefined && bytes.length <= SMALL_BYTES.compressed) {
      const limit = Math.min(bytesMax, SMALL_BYTES.content);
      const outcome = codec.decompressSync(bytes, limit);
      if (outcome !== 'too large' || limit === bytesMax) return outcome;
    }
    return this.#decompressOffThread(name, bytes, bytesMax);
  }

  async #decompressOffThread(name: CompressionCodec, bytes: Buffer, bytesMax: number): Promise<Decompressed> {
    const { decompress, decompressApart } = await this.#codec(name);
    const ordinaryBytes = Math.max(THREAD_POOL_LIMITS.bytes, THREAD_POOL_LIMITS.ratio * bytes.length);
    const limit = decompressApart === undefined ? bytesMax : Math.min(bytesMax, ordinaryBytes);
    const outcome = await this.shared.slots.run(() => decompress(bytes, limit), this.onWork);
    if (outcome !== 'too large' || limit === bytesMax || decompressApart === undefined) return outcome;
    return this.shared.slotOfLarge.run(() => decompressApart(bytes, bytesMax), this.onWork);
  }

  compress(name: CompressionCodec, bytes: Buffer, level?: number): Promise<Buffer> {
    return this.shared.slots.run(async () => (await this.#codec(name)).compress(bytes, level), this.onWork);
  }

  async #codec(name: CompressionCodec): Promise<Codec> {
    const { loaded, codecs } = this.shared;
    const codec = loaded.get(name) ?? (await codecs[name]());
    loaded.set(name, codec);
    return codec;
  }
}

/** Creates a compressor that runs a limited number of `codecs` calls concurrently and queues the rest. */
export function createNodeCompressor(codecs: Codecs): Compressor {
  return new NodeCompressor({
    codecs,
    loaded: new Map(),
    slots: new WorkSlots(RUNNING_MAX),
    slotOfLarge: new WorkSlots(1),
  });
}
