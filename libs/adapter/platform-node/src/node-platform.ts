import { FilePool, limitOpenFiles, type Logger, type Meter, type Platform, type Tracer } from '@milena/platform';
import { NATIVE_CODECS } from './compression/native-codecs';
import { nodeClock } from './node-clock';
import { createNodeCompressor } from './compression/node-compressor';
import { nodeDisk } from './node-disk';
import { NodeDiskWriter } from './node-disk-writer';
import { createNodeRandom } from './node-random';
import { nodeTimers } from './node-timers';
import { openFilesLimit } from './open-files-limit';
import { createRocksDbStateStores } from './rocksdb-state-stores';

/** Fraction of the open files limit that log files may use. The rest is for sockets and briefly opened files. */
const LOG_FILES_SHARE = 5 / 8;
/** More open log files bring no benefit, because reopening a file costs less than a disk read. */
const LOG_FILES_MAX = 16_384;

/** The telemetry dependencies that the caller supplies to `createNodePlatform`. */
export interface NodePlatformOptions {
  readonly logger: Logger;
  readonly tracer: Tracer;
  readonly meter: Meter;
}

/** Creates the `Platform` of a real process: system clock, timers, file system, RocksDB and native codecs. */
export function createNodePlatform({ logger, tracer, meter }: NodePlatformOptions): Platform {
  const pool = new FilePool(Math.min(LOG_FILES_MAX, Math.floor(openFilesLimit() * LOG_FILES_SHARE)));
  return {
    clock: nodeClock,
    timers: nodeTimers,
    random: createNodeRandom(),
    disk: limitOpenFiles(nodeDisk, pool),
    diskWriter: (root) => new NodeDiskWriter(root, pool),
    stateStores: createRocksDbStateStores({ logger }),
    compressor: createNodeCompressor(NATIVE_CODECS),
    logger,
    tracer,
    meter,
  };
}
