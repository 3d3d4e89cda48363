import type { MetadataImage } from '@milena/metadata';
import type { ErrorName, TopicPartition } from '@milena/model';
import type { DiskSpace } from '@milena/platform';
import { compare } from '../replica-logs';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { BrokerDirectories } from './broker-directories';
import type { ReplicaMoves } from './replica-moves';

/** A log directory as administrators see it. */
export interface DirectoryState {
  readonly path: string;
  /** Undefined when the directory failed. */
  readonly space: DiskSpace | undefined;
  /** By topic and partition. */
  readonly replicas: readonly DescribedReplica[];
}

/** A replica in a log directory. */
export interface DescribedReplica {
  readonly topicPartition: TopicPartition;
  readonly sizeInBytes: number;
  /** Offsets that its log is behind: behind the high watermark, or on its way here behind the log it is copied from. */
  readonly offsetLag: number;
  /** Whether it is on its way here from another directory. */
  readonly isFuture: boolean;
}

/** The log directories of a broker, for its API handlers. */
export interface LogDirectories {
  describe(): readonly DirectoryState[];
  /**
   * Has a replica be in the directory of this path. REPLICA_NOT_AVAILABLE where it is not here yet: it will be put there when it
   * comes.
   */
  place(topicPartition: TopicPartition, path: string): ErrorName;
}

/** What is told of a broker's log directories, and asked of them. */
export function createLogDirectories(
  directories: BrokerDirectories,
  {
    hosted,
    moves,
    image,
  }: { readonly hosted: HostedPartitions; readonly moves: ReplicaMoves; readonly image: () => MetadataImage },
): LogDirectories {
  return {
    describe() {
      const replicas = new Map(directories.all.map((directory) => [directory, new Array<DescribedReplica>()]));
      for (const { topicPartition, directory, log, highWatermark } of hosted.all()) {
        const offsetLag = Math.max(0, highWatermark - log.logEndOffset);
        replicas.get(directory)?.push({ topicPartition, sizeInBytes: log.sizeInBytes, offsetLag, isFuture: false });
      }
      for (const { partition, target, copy } of moves.all()) {
        const { topicPartition, log } = partition;
        const offsetLag = Math.max(0, log.logEndOffset - copy.logEndOffset);
        replicas.get(target)?.push({ topicPartition, sizeInBytes: copy.sizeInBytes, offsetLag, isFuture: true });
      }
      const opened = [...replicas].map(([{ path, failure, room }, found]): DirectoryState => {
        if (failure !== undefined) return { path, space: undefined, replicas: [] };
        found.sort((left, right) => compare(left.topicPartition, right.topicPartition));
        return { path, space: room.space, replicas: found };
      });
      return [...opened, ...directories.unopened.map((path) => ({ path, space: undefined, replicas: [] }))];
    },
    place(topicPartition, path) {
      const directory = directories.all.find((each) => each.path === path);
      if (directory === undefined)
        return directories.unopened.includes(path) ? 'KAFKA_STORAGE_ERROR' : 'LOG_DIR_NOT_FOUND';
      if (directory.failure !== undefined) return 'KAFKA_STORAGE_ERROR';
      const lookup = hosted.find(topicPartition, undefined);
      if (lookup.found) {
        if (lookup.partition.role.kind === 'offline' || lookup.partition.isIncomplete) return 'KAFKA_STORAGE_ERROR';
        const begun = moves.begin(lookup.partition, directory);
        return begun.ok ? 'NONE' : begun.error.code;
      }
      if (image().topicByName(topicPartition.topic)?.partition(topicPartition.partition) === undefined) {
        return 'UNKNOWN_TOPIC_OR_PARTITION';
      }
      directories.want(topicPartition, directory);
      return 'REPLICA_NOT_AVAILABLE';
    },
  };
}
