import type { EffectiveServerConfig } from '@milena/config-schema';
import type { MetadataImage } from '@milena/metadata';
import type { Platform } from '@milena/platform';
import { RemoteLogReader, type ReaderSettings } from '@milena/remote-log';
import type { RemoteLogManager } from '@milena/remote-log-manager';
import type { RemoteReads } from '@milena/replica-manager';

/** The longest delay of a timer. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

export interface RemoteReadsOptions {
  readonly platform: Platform;
  readonly remoteLogs: Pick<RemoteLogManager, 'store' | 'objectLost'>;
  readonly image: () => MetadataImage;
  /** Returns the configuration including the dynamic broker configs. */
  readonly server: () => EffectiveServerConfig;
}

/** Creates the reader of a broker's remote logs, with the limits of its configuration. */
export function createRemoteReads({
  platform,
  remoteLogs,
  image,
  server,
}: RemoteReadsOptions): RemoteReads & { readonly reader: RemoteLogReader } {
  let current = { server: server(), settings: readerSettings(server()) };
  const { clock, timers, logger, meter, tracer } = platform;
  const reader = new RemoteLogReader({
    clock,
    timers,
    logger,
    meter,
    tracer,
    store: remoteLogs.store,
    settings() {
      if (current.server !== server()) current = { server: server(), settings: readerSettings(server()) };
      return current.settings;
    },
    stateOf: (topicId, partition) => image().remoteLog(topicId, partition),
    topicExists: (name) => image().topicByName(name) !== undefined,
    onObjectLost: (topicId, partition) => remoteLogs.objectLost(topicId, partition),
  });
  return {
    reader,
    fetchWaitMs: () => server().number('remote.fetch.max.wait.ms'),
    lookupTimeoutMs: () => Math.min(TIMEOUT_MS_MAX, server().number('remote.list.offsets.request.timeout.ms')),
  };
}

function readerSettings(server: EffectiveServerConfig): ReaderSettings {
  return {
    cacheBytes: server.number('remote.log.cache.bytes'),
    indexCacheBytes: server.number('remote.log.index.file.cache.total.size.bytes'),
    inFlightMax: server.number('remote.log.reader.threads'),
    pendingMax: server.number('remote.log.reader.max.pending.tasks'),
    bytesPerSecondMax: server.number('remote.log.manager.fetch.max.bytes.per.second'),
  };
}
