import { DiskError, type DiskFile } from '@milena/platform';
import { UnusableMetadataLog, UnusableQuorumState, UnusableSnapshot } from '@milena/raft-driver';
import { corruptiblePrefixes } from './corruptible-prefixes';
import type { SectorContent } from './fault-action';
import { LatentCorruption, type CorruptRange } from './latent-corruption';
import type { DiskFaultTarget } from './disk-fault-target';
import type { World } from '../world';

/** Computes the corrupt bytes for position `at`, from the file's content and the size of its immutable prefix. */
type Change = (content: Buffer, at: number, sizeInBytes: number) => Omit<CorruptRange, 'path'>;

const SECTOR_BYTES = 512;
const METADATA_DIRECTORY = '/data/__cluster_metadata-0';

/** Injects and tracks corruption of a machine's metadata files, while the machine is down or its process is running. */
export class DiskCorruption {
  #isCorrupt = false;
  #needsReplacement = false;
  /** Whether the current process has loaded its files and continued. */
  #hasLoaded = false;
  readonly #changed = new Set<string>();
  readonly #latent = new LatentCorruption();

  constructor(
    private readonly machine: DiskFaultTarget,
    private readonly world: World,
    /** Called just before the disk is corrupted. */
    private readonly onDecay: () => void,
  ) {}

  /** Whether the disk has corruption that no process has examined yet. Checkers must not trust its content. */
  get isCorrupt(): boolean {
    return this.#isCorrupt;
  }

  /**
   * Whether the running process has corruption that it has not read yet. What it reports is still correct, but may be
   * lost.
   */
  get hasLatentCorruption(): boolean {
    return this.#latent.isThere;
  }

  /** Whether the process refused to start on the corrupt disk. The machine stays down until the disk is replaced. */
  get needsReplacement(): boolean {
    return this.#needsReplacement;
  }

  /** Whether the file was ever corrupted. */
  isChanged(path: string): boolean {
    return this.#changed.has(path);
  }

  /** Flips a bit in a committed part of the log, a snapshot or quorum-state. Returns false if there is no such data. */
  flipBit(file: number, position: number): boolean {
    return this.#corrupt(file, position, 'flip a bit', (content, at) => {
      const bytes = Buffer.from(content.subarray(at, at + 1));
      bytes.writeUInt8(bytes.readUInt8() ^ (1 << (at % 8)));
      return { start: at, bytes };
    });
  }

  /** Overwrites a sector of the data that `flipBit` may corrupt. Returns false if there is no such data. */
  loseSector(file: number, position: number, holds: SectorContent): boolean {
    return this.#corrupt(file, position, `lose a sector to ${holds}`, (content, at, sizeInBytes) => {
      const start = at - (at % SECTOR_BYTES);
      // Stay within the immutable prefix: a loss after it would look like a torn write.
      const bytes = Buffer.alloc(Math.min(SECTOR_BYTES, sizeInBytes - start));
      const other = start === 0 ? SECTOR_BYTES : start - SECTOR_BYTES;
      if (holds === 'another sector') content.subarray(other).copy(bytes);
      return { start, bytes };
    });
  }

  /** Reads a file as the process sees it, including corruption. */
  read(file: DiskFile, target: Buffer, position: number): number {
    return this.#latent.show(file, { target, position, count: file.pread(target, position) });
  }

  /** Like `read`, for a read in a thread. */
  async readInThread(file: DiskFile, target: Buffer, position: number): Promise<number> {
    return this.#latent.show(file, { target, position, count: await file.read(target, position) });
  }

  /** Called before the process deletes or renames a file. */
  fileRemoved(path: string): void {
    this.#latent.forget(path);
  }

  /** Records that the process has loaded its files and continues, so the checkers trust the disk again. */
  loaded(): void {
    this.#hasLoaded = true;
    if (!this.#isCorrupt) return;
    this.#isCorrupt = false;
    this.world.mark('a node started on a corrupt disk');
  }

  /**
   * Whether injected corruption explains a fatal error. The error must be of an expected type and name the metadata
   * directory.
   */
  explains(error: unknown): boolean {
    const isRead = error instanceof DiskError && error.code === 'EBADMSG';
    const types = [UnusableMetadataLog, UnusableSnapshot, UnusableQuorumState];
    const isTyped = isRead || types.some((type) => error instanceof type);
    const isThere = this.#isCorrupt || this.hasLatentCorruption;
    if (!isThere || !isTyped || !(error as Error).message.includes(METADATA_DIRECTORY)) return false;
    const isVote = error instanceof UnusableQuorumState;
    if (this.#hasLoaded) this.world.mark('a process met what had rotted under it');
    else this.world.mark(isVote ? 'a corrupt quorum-state was rejected' : 'a corrupt log was rejected');
    this.#needsReplacement = !this.#hasLoaded;
    return true;
  }

  /** Called when the process exits. Writes pending corruption to the disk, where the next process finds it. */
  ended(): void {
    for (const place of this.#latent.takeAll()) this.#writeCorruption(place);
    this.#hasLoaded = false;
  }

  /** Resets the state after the disk was replaced. */
  replaced(): void {
    this.#isCorrupt = false;
    this.#needsReplacement = false;
    this.#changed.clear();
  }

  /** Corrupts the file and position that the two fractions select. Returns false if there is nothing to corrupt. */
  #corrupt(file: number, position: number, what: string, change: Change): boolean {
    const { host, disk, isRunning } = this.machine;
    // It is unknown whether a starting process has already read that position.
    if (isRunning && !this.#hasLoaded) return false;
    const places = corruptiblePrefixes(disk, METADATA_DIRECTORY, { isInUse: isRunning });
    const place = places[Math.floor(file * places.length)];
    if (place === undefined) return false;
    const { path, sizeInBytes, content } = place;
    const at = Math.floor(position * sizeInBytes);
    this.world.note(`${what} of ${host} ${path} at ${at}`);
    const rotten = { path, ...change(content, at, sizeInBytes) };
    if (isRunning) this.#latent.add(rotten);
    else this.#writeCorruption(rotten);
    return true;
  }

  #writeCorruption({ path, start, bytes }: CorruptRange): void {
    this.onDecay();
    this.machine.disk.overwrite(path, start, bytes);
    this.#isCorrupt = true;
    this.#changed.add(path);
  }
}
