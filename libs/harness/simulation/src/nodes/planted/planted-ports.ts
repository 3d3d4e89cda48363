import { crc32c } from '@milena/bytes';
import { addOffset } from '@milena/model';
import type { Disk, DiskFile, Platform } from '@milena/platform';
import type { MetadataLog, MetadataLogListener } from '@milena/raft-driver';
import { withFiles, withMethods } from '../../with-methods';

const CLEAN_SHUTDOWN_PATH = '/data/.kafka_cleanshutdown';

/**
 * A bug planted in a port of a controller or broker. The production code is unchanged; the port alters inputs or
 * outputs so that the server behaves as if it had the bug.
 */
export type PortBug =
  /** A failed sync is retried and its success trusted, although the dirty pages were lost. */
  | 'failed syncs are retried'
  /** Renames and new files are treated as durable without a sync of their directory. */
  | 'directories are not synced'
  /** A snapshot is renamed to its final name before it is durable. */
  | 'snapshots are not synced'
  /** The controller behaves as if it ignored the topic's `unclean.leader.election.enable`. */
  | 'unclean elections are always on'
  /** Requests from a broker's previous incarnation are accepted as if they had the current broker epoch. */
  | 'broker epochs are taken for current'
  /** Appended records are delivered as committed at once. */
  | 'appends are reported as committed'
  /** A snapshot ends with the same record twice. */
  | 'snapshots hold their last record twice'
  /** The active controller is not notified that its node resigned as Raft leader. */
  | 'resigning is not reported'
  /** ZooKeeper sessions expire although a shim renews them. */
  | 'signs of life are not heeded'
  | 'versions of znodes are not compared'
  /** Sequence numbers continue from the highest existing child, not from the highest one ever created. */
  | 'numbers go on from the last znode that is there'
  /** Every broker restart is treated as following a clean shutdown. */
  | 'restarts count as clean shutdowns'
  /** Log recovery is skipped, as if the log directory had been closed cleanly. */
  | 'logs are not checked after a crash'
  /** The producer state in snapshot files is lost. */
  | 'producer snapshots are empty'
  /** AlterPartition adds a follower to the ISR although it has restarted since the leader saw it. */
  | 'epochs of proposed members are not compared'
  /** A follower never truncates its log, whatever the leader responds. */
  | 'logs are cut at their own end'
  | 'followers forget producers'
  /** Duplicate detection covers only a producer's last batch, not its last five. */
  | 'one batch of a producer is remembered'
  /** A batch with the same sequence number as an aborted batch is treated as its duplicate. */
  | 'aborted batches are remembered'
  /** A marker also ends a transaction that the producer began after the marker was decided. */
  | 'markers end transactions of their own epoch'
  | 'aborts end whatever their producer has open'
  | 'AddPartitionsToTxn ignores the producer epoch'
  | 'EndTxn ignores the producer epoch'
  | 'abort markers commit offsets'
  | 'OffsetFetch ignores require_stable'
  | 'OffsetCommit ignores the generation'
  | 'OffsetCommit ignores the member epoch'
  /** A transaction counts as stable once its marker is appended, before the marker is replicated. */
  | 'the last stable offset ignores unreplicated markers'
  /** A Fetch response omits the aborted transactions that began before the fetch offset. */
  | 'aborted transactions are listed from the fetch offset'
  /** ShareAcknowledge reports success although the share coordinator was not available. */
  | 'failed share state writes are confirmed'
  | 'a release counts as an accept'
  | 'a reject counts as a release'
  /** A member's partitions are assigned to others before it has been notified to revoke them. */
  | 'members have let go of everything'
  /** OffsetCommit is accepted from any member id and with any epoch. */
  | 'commits skip the membership check';

/** Plants a bug in the disk of a process's platform, and in the disks that its queues return. */
export function plantInPlatform(platform: Platform, bug: PortBug | undefined): Platform {
  const { disk, diskWriter } = platform;
  if (bug === 'logs are not checked after a crash') createCleanShutdownFile(disk);
  const planted: Platform['diskWriter'] = (root) => {
    const writer = diskWriter(root, disk);
    return { ...writer, intercept: (queued, queue) => plantInDisk(writer.intercept?.(queued, queue) ?? queued, bug) };
  };
  return { ...platform, disk: plantInDisk(disk, bug), diskWriter: planted };
}

function plantInDisk(disk: Disk, bug: PortBug | undefined): Disk {
  switch (bug) {
    case 'failed syncs are retried':
      return withFiles(disk, (file) => retrying(disk, file));
    case 'snapshots are not synced':
      return withFiles(disk, neverSyncingSnapshots);
    case 'directories are not synced':
      return withMethods(disk, { fsyncDirectory: () => Promise.resolve() });
    case 'producer snapshots are empty':
      return withFiles(disk, forgettingProducers);
    default:
      return disk;
  }
}

/** Plants a bug in the metadata log that a controller sees. */
export function plantInMetadataLog(log: MetadataLog, bug: PortBug | undefined): MetadataLog {
  if (bug === 'resigning is not reported') {
    return withMethods(log, {
      subscribe: (listener) => log.subscribe(withMethods(listener, { onResigned: () => undefined })),
    });
  }
  if (bug === 'snapshots hold their last record twice') {
    return withMethods(log, { createSnapshot: (id, records) => log.createSnapshot(id, endingTwice(records)) });
  }
  return bug === 'appends are reported as committed' ? committingAppends(log) : log;
}

/** Retries a failed sync on a new descriptor, because the first one remembers the failure. */
function retrying(disk: Disk, file: DiskFile): DiskFile {
  const again = (): Promise<void> => {
    const other = disk.open(file.path);
    return other.fdatasync().finally(() => other.close());
  };
  return withMethods(file, { fdatasync: () => file.fdatasync().catch(again) });
}

/** Creates the clean shutdown file, without a broker epoch in it. */
function createCleanShutdownFile(disk: Disk): void {
  const file = disk.open(CLEAN_SHUTDOWN_PATH, { create: true });
  if (file.size() === 0) file.pwrite(Buffer.from('{"version":0}'), 0);
  file.close();
}

/** An empty producer snapshot: int16 version, uint32 CRC-32C of the rest, int32 count. */
const NO_PRODUCERS = Buffer.alloc(10);
NO_PRODUCERS.writeInt16BE(1, 0);
NO_PRODUCERS.writeUInt32BE(crc32c(NO_PRODUCERS.subarray(6)), 2);

function forgettingProducers(file: DiskFile): DiskFile {
  if (!file.path.includes('.snapshot')) return file;
  return withMethods(file, { pwrite: () => file.pwrite(NO_PRODUCERS, 0) });
}

function* endingTwice(records: Iterable<Uint8Array>): Iterable<Uint8Array> {
  let last: Uint8Array | undefined;
  for (const record of records) yield (last = record);
  if (last !== undefined) yield last;
}

function neverSyncingSnapshots(file: DiskFile): DiskFile {
  return file.path.includes('.checkpoint') ? withMethods(file, { fdatasync: () => Promise.resolve() }) : file;
}

function committingAppends(log: MetadataLog): MetadataLog {
  let listener: MetadataLogListener | undefined;
  let reportedUpTo = -1;
  return withMethods(log, {
    subscribe: (subscriber) => {
      listener = subscriber;
      log.subscribe(
        withMethods(subscriber, {
          onCommitted: (batch) => {
            return batch.lastOffset > reportedUpTo ? subscriber.onCommitted(batch) : undefined;
          },
        }),
      );
    },
    append: (epoch, records, origin) => {
      const appended = log.append(epoch, records, origin);
      if (!appended.ok) return appended;
      const { baseOffset, lastOffset } = appended.value;
      void Promise.resolve().then(() => {
        reportedUpTo = lastOffset;
        const values = records.map((record) => Buffer.from(record));
        listener?.onCommitted({ baseOffset, lastOffset, epoch, timestamp: 0 as never, records: values });
      });
      return { ok: true, value: { baseOffset, lastOffset: addOffset(baseOffset, records.length - 1) } };
    },
  });
}
