import { failure, isUuid, success, type Result, type Uuid, ZERO_UUID } from '@milena/model';
import type { Disk } from '@milena/platform';
import { readTextFile, replaceFile, writeFile } from './small-file';

/** Name of the file that stores the topic id in a partition directory (KIP-516). */
const PARTITION_METADATA_FILE = 'partition.metadata';

/** Formats a partition.metadata file, version 0. */
function formatPartitionMetadata(topicId: Uuid): string {
  return `version: 0\ntopic_id: ${topicId}`;
}

/** Returns the topic id in a partition.metadata file, or undefined if the file is corrupt or has another version. */
export function parsePartitionMetadata(text: string): Uuid | undefined {
  const match = /^version: 0\ntopic_id: (\S+)\s*$/.exec(text);
  const topicId = match?.[1];
  return topicId !== undefined && isUuid(topicId) && topicId !== ZERO_UUID ? topicId : undefined;
}

/**
 * The partition.metadata file, which stores a partition's topic id. It is written immediately, so that it survives a
 * process kill, and becomes durable with the next flush.
 */
export class PartitionMetadata {
  #topicId: Uuid | undefined;
  #isUnsynced: boolean;

  /** `topicId` is the id in partition.metadata, or the id to write once the partition directory exists. */
  constructor(
    private readonly disk: Disk,
    public dir: string,
    { topicId, isDurable }: { readonly topicId: Uuid | undefined; readonly isDurable: boolean },
  ) {
    this.#topicId = topicId;
    this.#isUnsynced = !isDurable;
  }

  /**
   * Reads partition.metadata. The file counts as durable only after a clean shutdown; otherwise it may exist only in
   * the page cache.
   */
  static read(disk: Disk, dir: string, wasCleanShutdown: boolean): PartitionMetadata {
    const text = readTextFile(disk, `${dir}/${PARTITION_METADATA_FILE}`);
    const topicId = text === undefined ? undefined : parsePartitionMetadata(text);
    return new PartitionMetadata(disk, dir, { topicId, isDurable: wasCleanShutdown });
  }

  get topicId(): Uuid | undefined {
    return this.#topicId;
  }

  /** Sets the topic id if the partition has none. Returns INCONSISTENT_TOPIC_ID if it has a different one. */
  assign(topicId: Uuid): Result<void> {
    if (this.#topicId === topicId) return success(undefined);
    if (this.#topicId !== undefined) {
      return failure(
        'INCONSISTENT_TOPIC_ID',
        `partition directory ${this.dir} has topic id ${this.#topicId}, expected ${topicId}`,
      );
    }
    this.#topicId = topicId;
    this.#isUnsynced = true;
    this.write();
    return success(undefined);
  }

  /** Writes partition.metadata without fsync, so that it survives a process kill. The next flush makes it durable. */
  write(): void {
    if (this.#topicId === undefined) return;
    writeFile(this.disk, this.#path, Buffer.from(formatPartitionMetadata(this.#topicId), 'utf8'));
  }

  /** Makes partition.metadata durable, unless it already is. */
  async save(): Promise<void> {
    if (!this.#isUnsynced || this.#topicId === undefined) return;
    const text = formatPartitionMetadata(this.#topicId);
    await replaceFile(this.disk, this.#path, text, { writer: this.#topicId });
    this.#isUnsynced = false;
  }

  get #path(): string {
    return `${this.dir}/${PARTITION_METADATA_FILE}`;
  }
}
