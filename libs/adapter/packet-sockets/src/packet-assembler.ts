/**
 * Thrown for a packet length that is negative or above the limit. Framing is lost, so the connection must be closed.
 */
export class BadPacketLength extends Error {
  override readonly name = 'BadPacketLength';

  constructor(
    readonly declaredBytes: number,
    readonly limitBytes: number,
  ) {
    super(`invalid packet length ${declaredBytes}: the limit is ${limitBytes} bytes`);
  }
}

/** Initial buffer size for a packet. The buffer grows as data arrives, because the declared length is untrusted. */
const INITIAL_BUFFER_BYTES = 16 * 1024;
const LENGTH_BYTES = 4;

/** Splits a byte stream into packets, each prefixed with a four-byte length. */
export class PacketAssembler {
  readonly #prefix = Buffer.alloc(LENGTH_BYTES);
  #prefixBytes = 0;
  #length = -1;
  #filled = 0;
  #partial: Buffer | undefined;

  /** A packet of up to `initialBufferBytes` is allocated at once, and so is copied only once. */
  constructor(
    private readonly packetBytesMax: number,
    private readonly initialBufferBytes = INITIAL_BUFFER_BYTES,
  ) {}

  /** Whether a packet is partly received. */
  get isMidPacket(): boolean {
    return this.#prefixBytes > 0;
  }

  /** The declared length of the packet that is partly received; 0 until its length is complete. */
  get pendingLength(): number {
    return this.#prefixBytes === LENGTH_BYTES ? this.#length : 0;
  }

  /**
   * Calls `onPacket` for each complete packet until it returns false, and returns the number of bytes consumed. A
   * packet that lies entirely within `chunk` is passed as a view of it. On an invalid length, throws `BadPacketLength`
   * before buffering any of the packet, and again on every later call.
   */
  push(chunk: Buffer, onPacket: (packet: Buffer) => boolean): number {
    let at = 0;
    while (at < chunk.length) {
      if (this.#prefixBytes < LENGTH_BYTES) {
        at += this.#takePrefix(chunk, at);
        if (this.#prefixBytes < LENGTH_BYTES) break;
      }
      const isUsable = this.#length >= 0 && this.#length <= this.packetBytesMax;
      if (!isUsable) throw new BadPacketLength(this.#length, this.packetBytesMax);
      const count = Math.min(this.#length - this.#filled, chunk.length - at);
      const packet = this.#take(chunk, at, count);
      at += count;
      if (packet !== undefined && !onPacket(packet)) break;
    }
    return at;
  }

  #takePrefix(chunk: Buffer, at: number): number {
    const count = Math.min(LENGTH_BYTES - this.#prefixBytes, chunk.length - at);
    chunk.copy(this.#prefix, this.#prefixBytes, at, at + count);
    this.#prefixBytes += count;
    if (this.#prefixBytes === LENGTH_BYTES) this.#length = this.#prefix.readInt32BE(0);
    return count;
  }

  /** Appends bytes to the current packet. Returns the packet once it is complete. */
  #take(chunk: Buffer, at: number, count: number): Buffer | undefined {
    if (this.#partial === undefined && count === this.#length) {
      this.#begin();
      return chunk.subarray(at, at + count);
    }
    const partial = this.#ensureCapacity(this.#filled + count);
    chunk.copy(partial, this.#filled, at, at + count);
    this.#filled += count;
    if (this.#filled < this.#length) return undefined;
    const packet = partial.subarray(0, this.#length);
    this.#begin();
    return packet;
  }

  #begin(): void {
    this.#prefixBytes = 0;
    this.#filled = 0;
    this.#partial = undefined;
  }

  #ensureCapacity(needed: number): Buffer {
    const current = this.#partial;
    if (current !== undefined && current.length >= needed) return current;
    const grown = Buffer.allocUnsafe(
      Math.min(this.#length, Math.max(this.initialBufferBytes, needed, (current?.length ?? 0) * 2)),
    );
    current?.copy(grown, 0, 0, this.#filled);
    this.#partial = grown;
    return grown;
  }
}
