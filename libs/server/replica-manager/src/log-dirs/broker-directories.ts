import type { PartitionLog } from '@milena/log-store';
import { topicPartitionName, ZERO_UUID, type TopicPartition, type Uuid } from '@milena/model';
import type { BrokerDirectory } from './broker-directory';

/** Replicas that are wanted somewhere before they are here; the oldest is forgotten when there are more. */
const WANTED_MAX = 10_000;

/** A replica, and what the metadata say of where it is. */
export interface NotedPlace {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  /** Id of its directory; ZERO_UUID while the broker has not told. */
  readonly directoryId: Uuid;
  /** Whether the replica existed before the broker started, and is to have records. */
  readonly mayBeElsewhere: boolean;
}

/** The log directories of a broker, and which replica goes where. */
export class BrokerDirectories {
  /** Where administrators want replicas that are not here yet. */
  readonly #wanted = new Map<string, BrokerDirectory>();

  /** `unopened`: paths of those that could not be opened when the broker started. */
  constructor(
    readonly all: readonly BrokerDirectory[],
    readonly unopened: readonly string[] = [],
  ) {}

  /** Those that serve. */
  online(): readonly BrokerDirectory[] {
    return this.all.filter(({ failure }) => failure === undefined);
  }

  /** Those that failed, now or when the broker started. */
  get offlineCount(): number {
    return this.unopened.length + this.all.length - this.online().length;
  }

  /** Whether producers are refused in one of them for want of room. */
  get isOneFull(): boolean {
    return this.online().some(({ room }) => room.isFull);
  }

  /** Remembers where a replica is to go that is not here yet. */
  want(topicPartition: TopicPartition, directory: BrokerDirectory): void {
    const name = topicPartitionName(topicPartition);
    this.#wanted.delete(name);
    this.#wanted.set(name, directory);
    const [oldest] = this.#wanted.keys();
    if (this.#wanted.size > WANTED_MAX && oldest !== undefined) this.#wanted.delete(oldest);
  }

  /**
   * The directory that has the log of a partition. Two may have one: a move was interrupted, or a disk came back that others had
   * taken the place of. The log of the later epoch, then the longer one, has all that the other was to have. One of a former
   * topic of the same name has nothing.
   */
  #holding({ topicPartition, topicId }: NotedPlace): BrokerDirectory | undefined {
    let best: { readonly directory: BrokerDirectory; readonly log: PartitionLog } | undefined;
    for (const directory of this.online()) {
      const log = directory.logs.get(topicPartition);
      if (log === undefined || (log.topicId !== undefined && log.topicId !== topicId)) continue;
      if (best === undefined || isAhead(log, best.log)) best = { directory, log };
    }
    return best?.directory;
  }

  /**
   * The directory for the log of a partition: that which has it, else the one noted, else the one wanted, else that with the
   * fewest partitions. Undefined when the log may be in a directory that is offline: begun anew elsewhere it would be short of
   * what it had, and fill other disks.
   */
  placeOf(replica: NotedPlace): BrokerDirectory | undefined {
    const { topicPartition, directoryId, mayBeElsewhere } = replica;
    const online = this.online();
    const known = this.#holding(replica) ?? online.find(({ id }) => id === directoryId);
    if (known !== undefined) return known;
    if (this.offlineCount > 0 && (directoryId !== ZERO_UUID || mayBeElsewhere)) return undefined;
    const wanted = this.#wanted.get(topicPartitionName(topicPartition));
    this.#wanted.delete(topicPartitionName(topicPartition));
    if (wanted?.failure === undefined && wanted !== undefined) return wanted;
    return online.reduce<BrokerDirectory | undefined>(
      (least, each) => (least === undefined || each.logs.size < least.logs.size ? each : least),
      undefined,
    );
  }
}

function isAhead(log: PartitionLog, other: PartitionLog): boolean {
  // One that lost its topic id in a power cut may be of a former topic.
  if ((log.topicId === undefined) !== (other.topicId === undefined)) return other.topicId === undefined;
  if (log.latestEpoch !== other.latestEpoch) return log.latestEpoch > other.latestEpoch;
  return log.logEndOffset > other.logEndOffset;
}
