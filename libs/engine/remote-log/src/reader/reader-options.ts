import type { RemoteLogState, Uuid } from '@milena/model';
import type { ObjectStore, Platform } from '@milena/platform';

/** The limits of a broker's remote reads. */
export interface ReaderSettings {
  /** `remote.log.cache.bytes` */
  readonly cacheBytes: number;
  /** `remote.log.index.file.cache.total.size.bytes` */
  readonly indexCacheBytes: number;
  /** `remote.log.reader.threads` */
  readonly inFlightMax: number;
  /** `remote.log.reader.max.pending.tasks` */
  readonly pendingMax: number;
  /** `remote.log.manager.fetch.max.bytes.per.second` */
  readonly bytesPerSecondMax: number;
}

export interface RemoteLogReaderOptions extends Pick<Platform, 'clock' | 'timers' | 'logger' | 'meter' | 'tracer'> {
  readonly store: ObjectStore;
  /** Called at each use of a limit, so that a change applies at once. */
  readonly settings: () => ReaderSettings;
  /** Returns the committed state of a remote log from the broker's latest metadata. */
  readonly stateOf: (topicId: Uuid, partition: number) => RemoteLogState | undefined;
  readonly topicExists: (name: string) => boolean;
  /** Called when a read finds an object of a remote log missing or corrupt. */
  readonly onObjectLost: (topicId: Uuid, partition: number) => void;
}
