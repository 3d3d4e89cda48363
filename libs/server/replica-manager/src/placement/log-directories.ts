import type { MetadataImage } from '@milena/metadata';
import { compareTopicPartitions, type ErrorName, type TopicPartition, type Uuid } from '@milena/model';
import type { DiskSpace } from '@milena/platform';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { BrokerDirectories } from '../log-dirs/broker-directories';
import type { ReplicaMoves } from './replica-moves';

/** A log directory as reported by DescribeLogDirs. */
export interface DirectoryState {
  readonly path: string;
  /** Total and free disk space, or undefined if the directory is offline. */
  readonly space: DiskSpace | undefined;
  /** Set if the directory gets no new replicas (KIP-1066). */
  readonly isCordoned?: true;
  /** Set if the directory's writes are overdue. */
  readonly isStalled?: true;
  /** The replicas in the directory, sorted by topic and partition. */
  readonly replicas: readonly DescribedReplica[];
}

/** A replica in a log directory. */
export interface DescribedReplica {
  readonly topicPartition: TopicPartition;
  readonly sizeInBytes: number;
  /** How far the log end offset is behind the high watermark or, for a future replica, behind the current log. */
  readonly offsetLag: number;
  /** Whether this is a future replica, which is being moved here from another log directory. */
  readonly isFuture: boolean;
}

/** The problems of a broker's log directories. */
export interface DirectoryCondition {
  /** Whether an online log directory is full. */
  readonly isAnyFull: boolean;
  /** The free space that moved replicas may still take; Infinity if a file system does not report its size. */
  readonly spareBytes: number;
  /** The number of log directories that have failed. */
  readonly offlineCount: number;
  /** The log directories whose writes are overdue. */
  readonly stalled: readonly { readonly id: Uuid; readonly path: string }[];
}

/** The log directory operations behind the DescribeLogDirs and AlterReplicaLogDirs handlers. */
export interface LogDirectories {
  describe(): readonly DirectoryState[];
  /** Unlike `describe`, it visits no replica. */
  condition(): DirectoryCondition;
  /**
   * Moves a replica to the log directory at `path`. If the broker does not host the replica yet, returns
   * REPLICA_NOT_AVAILABLE and remembers the directory for when it does. Returns INVALID_REPLICA_ASSIGNMENT for a
   * cordoned directory.
   */
  alterReplicaLogDir(topicPartition: TopicPartition, path: string): ErrorName;
}

export function createLogDirectories(
  directories: BrokerDirectories,
  {
    hosted,
    moves,
    image,
  }: { readonly hosted: HostedPartitions; readonly moves: ReplicaMoves; readonly image: () => MetadataImage },
): LogDirectories {
  return {
    condition: () => ({
      isAnyFull: directories.isAnyFull,
      spareBytes: directories.spareBytes,
      offlineCount: directories.offlineCount,
      stalled: directories.stalled(),
    }),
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
      const opened = [...replicas].map(([directory, found]): DirectoryState => {
        const { path, failure, diskSpace } = directory;
        if (failure !== undefined) return { path, space: undefined, replicas: [] };
        found.sort((left, right) => compareTopicPartitions(left.topicPartition, right.topicPartition));
        return {
          path,
          space: diskSpace.space,
          replicas: found,
          ...(directories.isCordoned(directory) && { isCordoned: true }),
          ...(directory.stall.isStalled && { isStalled: true }),
        };
      });
      return [...opened, ...directories.unopened.map((path) => ({ path, space: undefined, replicas: [] }))];
    },
    alterReplicaLogDir(topicPartition, path) {
      const directory = directories.all.find((each) => each.path === path);
      if (directory === undefined)
        return directories.unopened.includes(path) ? 'KAFKA_STORAGE_ERROR' : 'LOG_DIR_NOT_FOUND';
      if (directory.failure !== undefined) return 'KAFKA_STORAGE_ERROR';
      const lookup = hosted.find(topicPartition, undefined);
      // Naming a replica's current directory cancels its move, which stays possible.
      const isThere = lookup.found && lookup.partition.directory === directory;
      if (!isThere && directories.isCordoned(directory)) return 'INVALID_REPLICA_ASSIGNMENT';
      if (lookup.found) {
        if (lookup.partition.role === 'offline' || lookup.partition.hasMissingRecords) return 'KAFKA_STORAGE_ERROR';
        const begun = moves.begin(lookup.partition, directory);
        return begun.ok ? 'NONE' : begun.error.code;
      }
      if (image().topicByName(topicPartition.topic)?.partition(topicPartition.partition) === undefined) {
        return 'UNKNOWN_TOPIC_OR_PARTITION';
      }
      directories.setPreferredDirectory(topicPartition, directory);
      return 'REPLICA_NOT_AVAILABLE';
    },
  };
}
