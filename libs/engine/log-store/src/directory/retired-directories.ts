import { parseTopicPartition, type Offset, type TopicPartition } from '@milena/model';
import type { Disk } from '@milena/platform';
import { readTextFile, replaceFile } from '../checkpoints/small-file';

/**
 * Name of the file that lists, one per line, the `-delete` and `-stray` directories that no checkpoint refers to any
 * more.
 */
const FORGOTTEN_FILE = 'forgotten-folders';
const RETIRED = /^(.+-\d+)\.[0-9a-f]{32}-(delete|stray)$/;
/** Maximum length of a directory name on common file systems. */
const DIRECTORY_NAME_MAX = 255;
const ANY_ID = '0'.repeat(32);

/**
 * Returns the name for a `-delete`, `-stray` or `-future` directory. Like Kafka, it shortens a topic name that is too
 * long. `id` is 32 hex digits.
 */
export function retiredName({ topic, partition }: TopicPartition, id: string, suffix: string): string {
  const tail = `-${partition}.${id}-${suffix}`;
  return `${topic.slice(0, DIRECTORY_NAME_MAX - tail.length)}${tail}`;
}

/** Whether a directory has the name of a stray partition. The name of a live replica ends in a digit. */
export function isStrayName(name: string): boolean {
  return RETIRED.exec(name)?.[2] === 'stray';
}

/**
 * Tracks the directories of deleted and stray partitions. Checkpoints are keyed by partition name and written later, so
 * an entry may belong to a removed partition instead of the current one of that name, and its log start offset would
 * delete the wrong records. After a crash, the renamed directory is the only evidence of this, so it must remain until
 * `forget`.
 */
export class RetiredDirectories {
  readonly #forgotten = new Set<string>();
  readonly #remembered = new Set<string>();

  constructor(
    private readonly disk: Disk,
    private readonly path: string,
  ) {
    const listed = new Set(readTextFile(disk, `${path}/${FORGOTTEN_FILE}`)?.split('\n'));
    const names = disk.list(path).filter((name) => RETIRED.test(name));
    for (const name of names) (listed.has(name) ? this.#forgotten : this.#remembered).add(name);
  }

  /** Names of the renamed directories whose partitions may still have checkpoint entries. */
  get remembered(): ReadonlySet<string> {
    return this.#remembered;
  }

  add(name: string): void {
    this.#remembered.add(name);
  }

  /** Stops tracking a directory that has been removed after `forget`, or renamed to another tracked one. */
  delete(name: string): void {
    this.#remembered.delete(name);
    this.#forgotten.delete(name);
  }

  /**
   * Records durably that all checkpoints were rewritten after these directories were renamed. Calls must not overlap.
   */
  async forget(names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    await replaceFile(this.disk, `${this.path}/${FORGOTTEN_FILE}`, [...this.#forgotten, ...names].join('\n'));
    for (const name of names) {
      this.#remembered.delete(name);
      this.#forgotten.add(name);
    }
  }

  /**
   * Filters checkpoint entries (by `topic-partition`), dropping those that may belong to a deleted or stray partition.
   */
  withoutStaleEntries(offsets: ReadonlyMap<string, Offset>): ReadonlyMap<string, Offset> {
    const doubted = new Set([...this.#remembered].map((name) => name.replace(RETIRED, `$1.${ANY_ID}-$2`)));
    const isDoubted = (partition: TopicPartition | undefined): boolean =>
      partition !== undefined && ['delete', 'stray'].some((how) => doubted.has(retiredName(partition, ANY_ID, how)));
    return new Map([...offsets].filter(([name]) => !isDoubted(parseTopicPartition(name))));
  }
}
