import { crc32c } from '@milena/bytes';
import { addOffset } from '@milena/model';
import type { Disk, DiskFile, Platform } from '@milena/platform';
import type { MetadataLog, MetadataLogListener } from '@milena/raft-driver';
import { withFiles, withMethods } from '../with-methods';

const CLEAN_SHUTDOWN_PATH = '/data/.kafka_cleanshutdown';

/** Bugs planted at the ports of a controller or broker: its code is right, what it is told is what a wrong code would have made of it. */
export type PortBug =
  /** A sync that failed is asked for again, and its success believed: the pages of the first were lost. */
  | 'failed syncs are retried'
  /** Renames and new files count as durable without a sync of their folder. */
  | 'folders are not synced'
  /** A snapshot gets its name before it is durable. */
  | 'snapshots are not synced'
  /** As if the configuration of the topic were not looked at. */
  | 'unclean elections are always on'
  /** Requests of a broker's former life pass as those of its present one. */
  | 'broker epochs are taken for current'
  /** What was appended is taken for committed at once. */
  | 'appends are told as committed'
  /** A snapshot ends with the same record twice. */
  | 'snapshots hold their last record twice'
  /** The active controller is not told that it resigned. */
  | 'resigning is not told'
  /** Sessions of ZooKeeper clients end although somebody says that they live. */
  | 'signs of life are not heeded'
  | 'versions of znodes are not compared'
  /** Not from the last one that there was. */
  | 'numbers go on from the last znode that is there'
  /** A broker that comes back after whatever it was counts as one that was stopped in good order. */
  | 'restarts count as orderly'
  /** A log directory is opened as if it had been closed, whatever became of its last writes. */
  | 'logs are not checked after a crash'
  /** What the log directory remembers of producers is lost. */
  | 'producer snapshots are empty'
  /** A proposal takes in a follower that has restarted since its leader saw it. */
  | 'epochs of proposed members are not compared'
  /** Whatever the leader says. */
  | 'logs are cut at their own end'
  | 'followers forget producers'
  /** Not five. */
  | 'one batch of a producer is remembered'
  /** A batch with the sequence of one that was aborted is taken for its repetition. */
  | 'aborted batches are remembered'
  /** Also one that the producer began after the marker was decided. */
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
  /** A member's partitions are given to others before it has heard that it is to let them go. */
  | 'members have let go of everything'
  /** Offsets are committed whoever asks, and in whatever epoch. */
  | 'whoever commits is a member';

/** The platform of a process with a bug of its disk. */
export function plantInPlatform(platform: Platform, bug: PortBug | undefined): Platform {
  switch (bug) {
    case 'failed syncs are retried':
      return { ...platform, disk: withFiles(platform.disk, (file) => retrying(platform.disk, file)) };
    case 'snapshots are not synced':
      return { ...platform, disk: withFiles(platform.disk, neverSyncingSnapshots) };
    case 'folders are not synced':
      return { ...platform, disk: withMethods(platform.disk, { fsyncDirectory: () => Promise.resolve() }) };
    case 'logs are not checked after a crash':
      return { ...platform, disk: closedInOrder(platform.disk) };
    case 'producer snapshots are empty':
      return { ...platform, disk: withFiles(platform.disk, forgettingProducers) };
    default:
      return platform;
  }
}

/** The metadata log as a controller with a bug sees it. */
export function plantInMetadataLog(log: MetadataLog, bug: PortBug | undefined): MetadataLog {
  if (bug === 'resigning is not told') {
    return withMethods(log, {
      subscribe: (listener) => log.subscribe(withMethods(listener, { onResigned: () => undefined })),
    });
  }
  if (bug === 'snapshots hold their last record twice') {
    return withMethods(log, { createSnapshot: (id, records) => log.createSnapshot(id, endingTwice(records)) });
  }
  return bug === 'appends are told as committed' ? tellingAppends(log) : log;
}

/** By another descriptor: the first one remembers that it failed. */
function retrying(disk: Disk, file: DiskFile): DiskFile {
  const again = (): Promise<void> => {
    const other = disk.open(file.path);
    return other.fdatasync().finally(() => other.close());
  };
  return withMethods(file, { fdatasync: () => file.fdatasync().catch(again) });
}

/** The file with which an orderly stop ends is there, but for the broker epoch in it. */
function closedInOrder(disk: Disk): Disk {
  const file = disk.open(CLEAN_SHUTDOWN_PATH, { create: true });
  if (file.size() === 0) file.pwrite(Buffer.from('{"version":0}'), 0);
  file.close();
  return disk;
}

/** int16 version, uint32 CRC-32C of the rest, int32 count. */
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

function tellingAppends(log: MetadataLog): MetadataLog {
  let listener: MetadataLogListener | undefined;
  let toldUpTo = -1;
  return withMethods(log, {
    subscribe: (subscriber) => {
      listener = subscriber;
      log.subscribe(
        withMethods(subscriber, {
          onCommitted: (batch) => {
            if (batch.lastOffset > toldUpTo) subscriber.onCommitted(batch);
          },
        }),
      );
    },
    append: (epoch, records, origin) => {
      const appended = log.append(epoch, records, origin);
      if (!appended.ok) return appended;
      const { baseOffset, lastOffset } = appended.value;
      void Promise.resolve().then(() => {
        toldUpTo = lastOffset;
        const values = records.map((record) => Buffer.from(record));
        listener?.onCommitted({ baseOffset, lastOffset, epoch, timestamp: 0 as never, records: values });
      });
      return { ok: true, value: { baseOffset, lastOffset: addOffset(baseOffset, records.length - 1) } };
    },
  });
}
