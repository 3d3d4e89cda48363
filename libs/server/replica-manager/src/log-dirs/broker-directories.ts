import { cordons } from '@milena/config-schema';
import type { PartitionLog } from '@milena/log-store';
import { LruCache, topicPartitionName, ZERO_UUID, type TopicPartition, type Uuid } from '@milena/model';
import type { BrokerDirectory } from './broker-directory';

/** Maximum number of preferred log directories remembered for replicas not yet hosted. The oldest is evicted first. */
const PREFERRED_DIRECTORIES_MAX = 10_000;

/** A replica and the log directory that the metadata assigns to it. */
export interface AssignedReplica {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  /** Id of the assigned log directory, or ZERO_UUID if the broker has not reported one yet. */
  readonly directoryId: Uuid;
  /** Whether the replica existed before the broker started and is expected to have records. */
  readonly mayBeElsewhere: boolean;
}

/** The log directories of a broker, and the placement of replicas in them. */
export class BrokerDirectories {
  /** Log directories requested through AlterReplicaLogDirs for replicas that this broker does not host yet. */
  readonly #preferred = new LruCache<string, BrokerDirectory>(PREFERRED_DIRECTORIES_MAX);

  #cordonedEntries: readonly string[] = [];

  /** `unopened` lists the paths of the log directories that could not be opened at startup. */
  constructor(
    readonly all: readonly BrokerDirectory[],
    readonly unopened: readonly string[] = [],
  ) {}

  /** Returns the log directories that have not failed. */
  online(): readonly BrokerDirectory[] {
    return this.all.filter(({ failure }) => failure === undefined);
  }

  /** Returns the online log directories whose writes are overdue. */
  stalled(): readonly BrokerDirectory[] {
    return this.online().filter(({ stall }) => stall.isStalled);
  }

  /** Number of log directories that failed, at startup or since. */
  get offlineCount(): number {
    return this.unopened.length + this.all.length - this.online().length;
  }

  /** Whether any online log directory is full and rejects produce requests. */
  get isAnyFull(): boolean {
    return this.online().some(({ diskSpace }) => diskSpace.isFull);
  }

  /** Whether a replica that is being moved to an online log directory waits for free space. */
  get hasPausedMoves(): boolean {
    return this.online().some(({ diskSpace }) => diskSpace.hasPausedMoves);
  }

  /** The free space that moved replicas may still take in the log directories that get new replicas. */
  get spareBytes(): number {
    const open = this.online().filter((directory) => !this.isCordoned(directory));
    return open.reduce((sum, { diskSpace }) => sum + diskSpace.spareBytes, 0);
  }

  /** Applies the value of `cordoned.log.dirs`. Returns the entries that name no log directory. */
  cordon(entries: readonly string[]): readonly string[] {
    this.#cordonedEntries = entries;
    const paths = [...this.all.map(({ path }) => path), ...this.unopened];
    return entries.filter((entry) => !paths.some((path) => cordons(entry, path)));
  }

  /** Whether the log directory is to get no new replicas (KIP-1066). */
  isCordoned({ path }: BrokerDirectory): boolean {
    return this.#cordonedEntries.some((entry) => cordons(entry, path));
  }

  /** Records the preferred log directory for a replica that this broker does not host yet. */
  setPreferredDirectory(topicPartition: TopicPartition, directory: BrokerDirectory): void {
    this.#preferred.set(topicPartitionName(topicPartition), directory);
  }

  /**
   * Returns the online log directory that holds a partition's log. Two directories may hold one, after an interrupted
   * move or when a disk returns after the replica was re-created elsewhere. The log with the later epoch, then the
   * longer log, wins: it has all the required records. A log of a deleted topic with the same name is ignored.
   */
  #holding({ topicPartition, topicId }: AssignedReplica): BrokerDirectory | undefined {
    let best: { readonly directory: BrokerDirectory; readonly log: PartitionLog } | undefined;
    for (const directory of this.online()) {
      const log = directory.logs.get(topicPartition);
      if (log === undefined || (log.topicId !== undefined && log.topicId !== topicId)) continue;
      if (best === undefined || isAhead(log, best.log)) best = { directory, log };
    }
    return best?.directory;
  }

  /**
   * Chooses the log directory for a replica, in this order: the one that holds its log, the one assigned in the
   * metadata, the preferred one, the one with the fewest partitions. Returns undefined if the log may be in an offline
   * directory: re-created elsewhere, it would lack its records and fill up the other disks. A cordoned directory
   * gets a new replica only if all are cordoned: the controller assigned that replica before it knew. A stalled or nearly full
   * directory gets one only if it was assigned or preferred, or if no other is left.
   */
  chooseDirectory(replica: AssignedReplica): BrokerDirectory | undefined {
    const { topicPartition, directoryId, mayBeElsewhere } = replica;
    const online = this.online();
    const known = this.#holding(replica) ?? online.find(({ id }) => id === directoryId);
    if (known !== undefined) return known;
    if (this.offlineCount > 0 && (directoryId !== ZERO_UUID || mayBeElsewhere)) return undefined;
    const wanted = this.#preferred.peek(topicPartitionName(topicPartition));
    this.#preferred.delete(topicPartitionName(topicPartition));
    const open = online.filter((directory) => !this.isCordoned(directory));
    if (wanted !== undefined && open.includes(wanted)) return wanted;
    const allowed = open.length > 0 ? open : online;
    const working = allowed.filter(({ stall }) => !stall.isStalled);
    const spacious = working.filter(({ diskSpace }) => diskSpace.spareBytes > 0);
    return ([spacious, working].find(({ length }) => length > 0) ?? allowed).reduce<BrokerDirectory | undefined>(
      (least, each) => (least === undefined || each.logs.size < least.logs.size ? each : least),
      undefined,
    );
  }
}

function isAhead(log: PartitionLog, other: PartitionLog): boolean {
  // A log that lost its topic id in a power failure may belong to a deleted topic.
  if ((log.topicId === undefined) !== (other.topicId === undefined)) return other.topicId === undefined;
  if (log.latestEpoch !== other.latestEpoch) return log.latestEpoch > other.latestEpoch;
  return log.logEndOffset > other.logEndOffset;
}
