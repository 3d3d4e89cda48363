import { DiskError, type DiskFile } from '@milena/platform';
import { UnusableMetadataLog, UnusableQuorumState, UnusableSnapshot } from '@milena/raft-driver';
import { coldPlaces } from './cold-places';
import type { SectorContent } from './fault-action';
import { RotInUse, type RottenPlace } from './rot-in-use';
import type { AilingMachine } from './ailing-machine';
import type { World } from '../world';

/** Computes the corrupt bytes for position `at`, from the file's content and the size of its immutable prefix. */
type Change = (content: Buffer, at: number, sizeInBytes: number) => Omit<RottenPlace, 'path'>;

const SECTOR_BYTES = 512;
const METADATA_FOLDER = '/data/__cluster_metadata-0';

/** Injects and tracks corruption of a machine's metadata files, while the machine is down or its process is running. */
export class DiskDecay {
  #isDamaged = false;
  #isRefused = false;
  /** Whether the current process has loaded its files and continued. */
  #hasLooked = false;
  readonly #changed = new Set<string>();
  readonly #rot = new RotInUse();

  constructor(
    private readonly machine: AilingMachine,
    private readonly world: World,
    /** Called just before the disk is corrupted. */
    private readonly onDecay: () => void,
  ) {}

  /** Whether the disk has corruption that no process has examined yet. Checkers must not trust its content. */
  get isDamaged(): boolean {
    return this.#isDamaged;
  }

  /**
   * Whether the running process has corruption that it has not read yet. What it reports is still correct, but may be
   * lost.
   */
  get isRotten(): boolean {
    return this.#rot.isThere;
  }

  /** Whether the process refused to start on the corrupt disk. The machine stays down until the disk is replaced. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  /** Whether this disk was ever corrupted, so that the node may have to fetch acknowledged records again. */
  get wasDamaged(): boolean {
    return this.#changed.size > 0;
  }

  /** Whether the file was ever corrupted. */
  isChanged(path: string): boolean {
    return this.#changed.has(path);
  }

  /** Flips a bit in a committed part of the log, a snapshot or quorum-state. Returns false if there is no such data. */
  flipBit(file: number, position: number): boolean {
    return this.#decay(file, position, 'flip a bit', (content, at) => {
      const bytes = Buffer.from(content.subarray(at, at + 1));
      bytes.writeUInt8(bytes.readUInt8() ^ (1 << (at % 8)));
      return { start: at, bytes };
    });
  }

  /** Overwrites a sector of the data that `flipBit` may corrupt. Returns false if there is no such data. */
  loseSector(file: number, position: number, holds: SectorContent): boolean {
    return this.#decay(file, position, `lose a sector to ${holds}`, (content, at, sizeInBytes) => {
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
    return this.#rot.read(file, target, position);
  }

  /** Called before the process deletes or renames a file. */
  fileGoes(path: string): void {
    this.#rot.forget(path);
  }

  /** Records that the process has loaded its files and continues, so the checkers trust the disk again. */
  looked(): void {
    this.#hasLooked = true;
    if (!this.#isDamaged) return;
    this.#isDamaged = false;
    this.world.mark('a node started on a damaged disk');
  }

  /**
   * Whether injected corruption explains a fatal error. The error must be of an expected type and name the metadata
   * directory.
   */
  explains(error: unknown): boolean {
    const isRead = error instanceof DiskError && error.code === 'EBADMSG';
    const types = [UnusableMetadataLog, UnusableSnapshot, UnusableQuorumState];
    const isTyped = isRead || types.some((type) => error instanceof type);
    const isThere = this.#isDamaged || this.isRotten;
    if (!isThere || !isTyped || !(error as Error).message.includes(METADATA_FOLDER)) return false;
    const isVote = error instanceof UnusableQuorumState;
    if (this.#hasLooked) this.world.mark('a process met what had rotted under it');
    else this.world.mark(isVote ? 'a damaged quorum-state was refused' : 'a damaged log was refused');
    this.#isRefused = !this.#hasLooked;
    return true;
  }

  /** Called when the process exits. Writes pending corruption to the disk, where the next process finds it. */
  ended(): void {
    for (const place of this.#rot.takeAll()) this.#spoil(place);
    this.#hasLooked = false;
  }

  /** Resets the state after the disk was replaced. */
  replaced(): void {
    this.#isDamaged = false;
    this.#isRefused = false;
    this.#changed.clear();
  }

  /** Corrupts the file and position that the two fractions select. Returns false if there is nothing to corrupt. */
  #decay(file: number, position: number, what: string, change: Change): boolean {
    const { host, disk, isRunning } = this.machine;
    // It is unknown whether a starting process has already read that position.
    if (isRunning && !this.#hasLooked) return false;
    const places = coldPlaces(disk, METADATA_FOLDER, { isInUse: isRunning });
    const place = places[Math.floor(file * places.length)];
    if (place === undefined) return false;
    const { path, sizeInBytes, content } = place;
    const at = Math.floor(position * sizeInBytes);
    this.world.note(`${what} of ${host} ${path} at ${at}`);
    const rotten = { path, ...change(content, at, sizeInBytes) };
    if (isRunning) this.#rot.add(rotten);
    else this.#spoil(rotten);
    return true;
  }

  #spoil({ path, start, bytes }: RottenPlace): void {
    this.onDecay();
    this.machine.disk.overwrite(path, start, bytes);
    this.#isDamaged = true;
    this.#changed.add(path);
  }
}
