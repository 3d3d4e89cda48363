import { crc32c } from '@milena/bytes';
import { maxOffset, type Offset, offset, ZERO_OFFSET } from '@milena/model';
import { BackgroundTask, type Disk, type DiskFile, type TaskPlatform } from '@milena/platform';

/** Name of the file that stores the committed offset, next to the metadata log's segments. */
export const COMMITTED_MARK_FILE = 'committed-mark';

/**
 * Delay between a commit and the write of the mark. Each write costs one sync, so there are at most five per second.
 */
const DELAY_MS = 200;
/** Each slot fills one sector, so that a torn write corrupts at most one slot. */
const SLOT_BYTES = 512;
const MAGIC = 0x6d696c31;

/**
 * The `committed-mark` file: an offset below which all records are committed and were synced to this disk.
 *
 * It distinguishes corruption from a torn tail. A log that ends before the mark has lost records that this voter may
 * have acknowledged; a log cut off after the mark may only have a torn tail. The mark lags slightly behind the high
 * watermark and never decreases. It is written alternately to two slots, each with a CRC.
 */
export class CommittedMark {
  readonly #file: DiskFile;
  readonly #task: BackgroundTask;
  readonly #syncLog: (() => Promise<unknown>) | undefined;
  #written: Offset;
  #noted: Offset;
  #slot: number;
  /** True if a mark was written before but neither slot is readable. */
  readonly isCorrupt: boolean;
  readonly path: string;

  private constructor(options: CommittedMarkOptions, file: DiskFile) {
    this.#file = file;
    this.path = pathIn(options.dir);
    this.#task = new BackgroundTask(options, {
      name: 'committed-mark',
      run: () => this.write().catch(options.onFatal),
    });
    this.#syncLog = options.syncLog;
    const first = readSlot(file, 0);
    const second = readSlot(file, 1);
    this.#written = maxOffset(first ?? ZERO_OFFSET, second ?? ZERO_OFFSET);
    this.#noted = this.#written;
    this.#slot = this.#written === first ? 1 : 0;
    // The very first write goes to the first slot and may be torn. That is not corruption.
    this.isCorrupt = first === undefined && second === undefined && !isBlank(file, 1);
  }

  /** Opens or creates the mark in the metadata log's directory. A new file is durable when this resolves. */
  static async open(options: CommittedMarkOptions): Promise<CommittedMark> {
    const { disk, dir } = options;
    const path = pathIn(dir);
    const isNew = !disk.exists(path);
    const file = disk.open(path, { create: true });
    if (isNew) {
      file.truncate(2 * SLOT_BYTES);
      await file.fdatasync();
      await disk.fsyncDirectory(dir);
    }
    return new CommittedMark(options, file);
  }

  /** The offset that is stored on disk; 0 if none was ever written. */
  get offset(): Offset {
    return this.#written;
  }

  /**
   * Schedules a write of the mark. Records before `committed` must be committed, and flushed unless `syncLog` is set.
   */
  note(committed: Offset): void {
    if (committed <= this.#noted || this.#task.isClosed) return;
    this.#noted = committed;
    this.#task.trigger(DELAY_MS);
  }

  /** Writes the latest noted offset durably. Rejects with DiskError. */
  async write(): Promise<void> {
    const { file, mark } = { file: this.#file, mark: this.#noted };
    if (mark <= this.#written) return;
    if (this.#syncLog !== undefined) await this.#syncLog();
    file.pwrite(slotOf(mark), this.#slot * SLOT_BYTES);
    await file.fdatasync();
    this.#written = mark;
    this.#slot = 1 - this.#slot;
  }

  /** Writes the latest noted offset and closes the file. */
  async close(): Promise<void> {
    if (this.#task.isClosed) return;
    this.#task.close();
    await this.#task.ended();
    // If this write fails, the previous mark remains, which is still valid.
    await this.write().catch(() => undefined);
    this.#file.close();
  }
}

/** Options for opening a CommittedMark. */
export interface CommittedMarkOptions extends TaskPlatform {
  readonly disk: Disk;
  /** The metadata log's directory. */
  readonly dir: string;
  /** Called before each write of the mark, on a node that does not sync its log otherwise. */
  readonly syncLog: (() => Promise<unknown>) | undefined;
  /** Called when a write or sync fails. */
  readonly onFatal: (error: unknown) => void;
}

/** Opens the mark of an observer. An observer may lose records, so a corrupt mark, or one beyond the log end, is discarded. */
export async function openObserverMark(options: CommittedMarkOptions, logEndOffset: Offset): Promise<CommittedMark> {
  const mark = await CommittedMark.open(options);
  if (!mark.isCorrupt && mark.offset <= logEndOffset) return mark;
  await mark.close();
  options.disk.removeFile(mark.path);
  return CommittedMark.open(options);
}

/** Decodes the content of a `committed-mark` file; 0 if neither slot is readable. For tools and the simulator. */
export function decodeCommittedMark(content: Buffer): Offset {
  const slots = [0, 1].map((index) => decodeSlot(content.subarray(index * SLOT_BYTES)));
  return maxOffset(slots[0] ?? ZERO_OFFSET, slots[1] ?? ZERO_OFFSET);
}

function pathIn(dir: string): string {
  return `${dir}/${COMMITTED_MARK_FILE}`;
}

function isBlank(file: DiskFile, index: number): boolean {
  const slot = Buffer.alloc(16);
  file.pread(slot, index * SLOT_BYTES);
  return slot.every((byte) => byte === 0);
}

function slotOf(mark: Offset): Buffer {
  const slot = Buffer.alloc(SLOT_BYTES);
  slot.writeUInt32BE(MAGIC, 0);
  slot.writeBigUInt64BE(BigInt(mark), 4);
  slot.writeUInt32BE(crc32c(slot.subarray(0, 12)), 12);
  return slot;
}

function readSlot(file: DiskFile, index: number): Offset | undefined {
  const slot = Buffer.alloc(16);
  const count = file.pread(slot, index * SLOT_BYTES);
  return decodeSlot(slot.subarray(0, count));
}

function decodeSlot(slot: Buffer): Offset | undefined {
  if (slot.length < 16 || slot.readUInt32BE(0) !== MAGIC) return undefined;
  if (slot.readUInt32BE(12) !== crc32c(slot.subarray(0, 12))) return undefined;
  const mark = Number(slot.readBigUInt64BE(4));
  return Number.isSafeInteger(mark) ? offset(mark) : undefined;
}
