import { parseTopicPartition, type Offset, type TopicPartition } from '@milena/model';
import type { Disk } from '@milena/platform';
import { readTextFile, replaceFile } from '../checkpoints/small-file';

/** Lists the retired folders that no checkpoint speaks of any more, a name a line. */
const FORGOTTEN_FILE = 'forgotten-folders';
const RETIRED = /^(.+-\d+)\.[0-9a-f]{32}-(delete|stray)$/;
/** Longest name of a folder that file systems take. */
const FOLDER_NAME_MAX = 255;
const ANY_ID = '0'.repeat(32);

/** Name of a folder that is not in use; like Kafka it shortens topics that would make it too long. `id` is 32 hex digits. */
export function retiredName({ topic, partition }: TopicPartition, id: string, suffix: string): string {
  const tail = `-${partition}.${id}-${suffix}`;
  return `${topic.slice(0, FOLDER_NAME_MAX - tail.length)}${tail}`;
}

/**
 * The folders of partitions that were put away. Checkpoints go by names and are written later: until they are, an entry may be of
 * such a partition and not of the one that has its name now, whose records a foreign log start would delete. The folder is the
 * witness of that over a crash, so that it has to stay until it is forgotten.
 */
export class RetiredFolders {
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

  /** Names of those that a checkpoint may speak of. */
  get remembered(): ReadonlySet<string> {
    return this.#remembered;
  }

  add(name: string): void {
    this.#remembered.add(name);
  }

  /** A forgotten folder was removed. */
  delete(name: string): void {
    this.#forgotten.delete(name);
  }

  /** Every checkpoint was written after these were put away. Calls must not overlap. */
  async forget(names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    await replaceFile(this.disk, `${this.path}/${FORGOTTEN_FILE}`, [...this.#forgotten, ...names].join('\n'));
    for (const name of names) {
      this.#remembered.delete(name);
      this.#forgotten.add(name);
    }
  }

  /** The entries of a checkpoint, by `topic-partition`, that cannot be of a partition that was put away. */
  believed(offsets: ReadonlyMap<string, Offset>): ReadonlyMap<string, Offset> {
    const doubted = new Set([...this.#remembered].map((name) => name.replace(RETIRED, `$1.${ANY_ID}-$2`)));
    const isDoubted = (partition: TopicPartition | undefined): boolean =>
      partition !== undefined && ['delete', 'stray'].some((how) => doubted.has(retiredName(partition, ANY_ID, how)));
    return new Map([...offsets].filter(([name]) => !isDoubted(parseTopicPartition(name))));
  }
}
