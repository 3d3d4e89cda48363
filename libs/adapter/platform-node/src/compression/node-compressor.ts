import { performance } from 'node:perf_hooks';
import { ConcurrencyLimiter, type CompressionCodec, type Compressor, type InlineDecompression } from '@milena/platform';
import type { Codec, Codecs, Decompressed } from './codec';
import { InlineBudget } from './inline-budget';

/** Maximum concurrent calls, so that two of libuv's four threads stay free for fsyncs. */
const RUNNING_MAX = 2;
/**
 * Frames up to these sizes are always decompressed on the event loop, in a fraction of a millisecond. Using a thread
 * would cost more than the work itself: several times as much for the batches of a few KiB that most producers send.
 */
const SMALL_BYTES = { compressed: 16 * 1024, content: 128 * 1024 } as const;
/**
 * Frames up to these sizes are decompressed on the event loop while the caller's budget lasts, in a few milliseconds at
 * most for ordinary data. The sizes cover the batches of 1 MB that librdkafka sends under load.
 */
const BUDGETED_BYTES = { compressed: 512 * 1024, content: 2 * 1024 * 1024 } as const;
/**
 * A frame that expands beyond both limits, as a decompression bomb does, goes to a separate queue that runs one frame
 * at a time.
 */
const THREAD_POOL_LIMITS = { bytes: 4 * 1024 * 1024, ratio: 8 } as const;

/** The state that a compressor shares with the views returned by `timed`. */
interface Shared {
  readonly codecs: Codecs;
  readonly loaded: Map<CompressionCodec, Codec>;
  readonly slots: ConcurrencyLimiter;
  readonly slotOfLarge: ConcurrencyLimiter;
  readonly budget: InlineBudget;
  /** The output of all decompression on the event loop. Allocated on first use. */
  output?: Buffer;
}

class NodeCompressor implements Compressor {
  constructor(
    private readonly shared: Shared,
    private readonly onWork?: (ms: number) => void,
  ) {}

  timed(onWork: (ms: number) => void): Compressor {
    return new NodeCompressor(this.shared, onWork);
  }

  decompress(
    name: CompressionCodec,
    bytes: Buffer,
    bytesMax: number,
    inline?: InlineDecompression,
  ): Decompressed | Promise<Decompressed> {
    const { loaded, budget } = this.shared;
    const codec = loaded.get(name);
    const sizes = inline !== undefined && budget.isWithin(inline.budgetMs) ? BUDGETED_BYTES : SMALL_BYTES;
    if (codec !== undefined && bytes.length <= sizes.compressed) {
      const limit = Math.min(bytesMax, sizes.content);
      const outcome = this.#decompressInline(codec, bytes, limit);
      if (typeof outcome !== 'string') return inline === undefined ? Buffer.from(outcome) : outcome;
      if (outcome === 'corrupt' || limit === bytesMax) return outcome;
    }
    return this.#decompressOffThread(name, bytes, bytesMax);
  }

  /** Returns a view of the shared output buffer. */
  #decompressInline(codec: Codec, bytes: Buffer, bytesMax: number): Decompressed {
    const output = (this.shared.output ??= Buffer.allocUnsafeSlow(BUDGETED_BYTES.content + 1));
    const beganMs = performance.now();
    const outcome = codec.decompressInto(bytes, output, bytesMax);
    const tookMs = performance.now() - beganMs;
    this.shared.budget.charge(tookMs);
    const contentBytes = outcome === 'too large' ? bytesMax : outcome === 'corrupt' ? 0 : outcome;
    if (bytes.length > SMALL_BYTES.compressed || contentBytes > SMALL_BYTES.content) this.onWork?.(tookMs);
    return typeof outcome === 'string' ? outcome : output.subarray(0, outcome);
  }

  async #decompressOffThread(name: CompressionCodec, bytes: Buffer, bytesMax: number): Promise<Decompressed> {
    const { decompress, decompressApart } = await this.#codec(name);
    const ordinaryBytes = Math.max(THREAD_POOL_LIMITS.bytes, THREAD_POOL_LIMITS.ratio * bytes.length);
    const limit = decompressApart === undefined ? bytesMax : Math.min(bytesMax, ordinaryBytes);
    const outcome = await this.#runTimed(this.shared.slots, () => decompress(bytes, limit));
    if (outcome !== 'too large' || limit === bytesMax || decompressApart === undefined) return outcome;
    return this.#runTimed(this.shared.slotOfLarge, () => decompressApart(bytes, bytesMax));
  }

  compress(name: CompressionCodec, bytes: Buffer, level?: number): Promise<Buffer> {
    return this.#runTimed(this.shared.slots, async () => (await this.#codec(name)).compress(bytes, level));
  }

  /** Runs `work` once a slot is free, and reports to `onWork` for how long it held the slot. */
  #runTimed<T>(slots: ConcurrencyLimiter, work: () => Promise<T>): Promise<T> {
    return slots.run(async () => {
      const beganMs = performance.now();
      try {
        return await work();
      } finally {
        this.onWork?.(performance.now() - beganMs);
      }
    });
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
    slots: new ConcurrencyLimiter(() => RUNNING_MAX),
    slotOfLarge: new ConcurrencyLimiter(() => 1),
    budget: new InlineBudget(),
  });
}
