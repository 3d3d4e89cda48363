import type { BrokerServerOptions } from '@milena/broker-server';
import type { NodeConfig } from '@milena/config';
import { withoutDynamicConfigs } from '@milena/config-schema';
import { DEFAULT_LOG_CONFIG, openLogDirectory, type LogDirectory } from '@milena/log-store';
import { DiskError, type PageCache, type Platform } from '@milena/platform';
import { loadPageCache } from '@milena/platform-node';
import { formatStorage, ownMetaProperties, UnusableLogDirectory, type MetaProperties } from '@milena/raft-driver';

type OpenedDirectory = BrokerServerOptions['logDirectories'][number];

/** The log directories of a broker: those that could be opened, and the paths of the others. */
export interface OpenedLogs {
  readonly logDirectories: readonly OpenedDirectory[];
  readonly unopenedDirectories: readonly string[];
}

/**
 * Locks and recovers the log directories of a broker, formatting new ones first. A directory with a disk error stays
 * offline, unless it also holds the metadata log: then the error is thrown. Also throws if a directory is locked by
 * another process, which the error names, or belongs to another node.
 */
export async function openLogs(platform: Platform, config: NodeConfig): Promise<OpenedLogs> {
  const { nodeId, metadataDir, dataDirs, file: configFile } = config;
  const own = ownMetaProperties(platform.disk, metadataDir, { nodeId, configFile });
  const pageCache = loadPageCache(platform.logger);
  const logDirectories: OpenedDirectory[] = [];
  const unopenedDirectories: string[] = [];
  try {
    for (const dir of dataDirs) {
      try {
        logDirectories.push(await formatAndOpenDirectory(platform, config, { dir, own, pageCache }));
      } catch (error) {
        if (!(error instanceof DiskError) || dir === metadataDir) throw error;
        platform.logger.error('failed to open log directory: it stays offline until restart', { path: dir, error });
        unopenedDirectories.push(dir);
      }
    }
    checkUniqueDirectoryIds(logDirectories);
    if (logDirectories.length === 0) throw new Error(`all log directories are offline: ${dataDirs.join()}`);
  } catch (error) {
    await closeLogs({ logDirectories });
    throw error;
  }
  return { logDirectories, unopenedDirectories };
}

/** Closes log directories that the broker never used, so that the next start finds them in the same state. */
export async function closeLogs(
  { logDirectories }: Pick<OpenedLogs, 'logDirectories'>,
  onProgress = (): void => undefined,
): Promise<void> {
  for (const { logs } of logDirectories) await logs.close(logs.cleanShutdownEpoch, onProgress);
}

async function formatAndOpenDirectory(
  platform: Platform,
  { server, nodeId, metadataDir }: NodeConfig,
  {
    dir,
    own: { clusterId },
    pageCache,
  }: { readonly dir: string; readonly own: MetaProperties; readonly pageCache: PageCache | undefined },
): Promise<OpenedDirectory> {
  const [formatted] = await formatStorage({
    platform,
    logDirs: [dir],
    metadataLogDir: metadataDir,
    clusterId,
    nodeId,
    voters: { kind: 'none' },
    ignoreFormatted: true,
  });
  if (formatted === undefined) throw new UnusableLogDirectory(`failed to format log directory ${dir}`);
  const logs = await openLocked(platform, dir, {
    // Disable retention until the topic's configuration is known.
    config: { ...DEFAULT_LOG_CONFIG, retentionMs: undefined, retentionBytes: undefined },
    checkpointIntervalMs: server.number('log.flush.offset.checkpoint.interval.ms'),
    deleteDelayMs: withoutDynamicConfigs(server).number('log.segment.delete.delay.ms'),
    writeBufferBytes: server.number('log.dir.write.buffer.bytes'),
    pageCache,
  });
  return { id: formatted.properties.directoryId, logs, isNew: formatted.written };
}

async function openLocked(
  { disk, diskWriter, clock, timers, meter, random, logger }: Platform,
  path: string,
  options: Pick<
    Parameters<typeof openLogDirectory>[0],
    'config' | 'checkpointIntervalMs' | 'deleteDelayMs' | 'writeBufferBytes' | 'pageCache'
  >,
): Promise<LogDirectory> {
  const ports = { disk, diskWriter, clock, timers, meter, random, logger };
  const opened = await openLogDirectory({ ...ports, path, verify: undefined, ...options });
  if (opened.ok) return opened.value;
  const holder = disk.lockHolder(`${path}/.lock`);
  throw new Error(holder === undefined ? opened.error.message : `log directory ${path} is in use by ${holder}`);
}

/**
 * Throws if two log directories have the same directory id, as after a copy: replicas could not be assigned to one of
 * them.
 */
function checkUniqueDirectoryIds(directories: readonly OpenedDirectory[]): void {
  const paths = new Map<string, string>();
  for (const { id, logs } of directories) {
    const other = paths.get(id);
    if (other !== undefined)
      throw new UnusableLogDirectory(`${logs.path} and ${other} have the same directory.id ${id}`);
    paths.set(id, logs.path);
  }
}
