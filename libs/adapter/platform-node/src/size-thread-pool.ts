/** The threads that one `DiskQueue` can occupy while its disk stalls: four syncs, four reads, a statfs and a listing. */
const THREADS_PER_QUEUE = 10;
/** The threads for everything else, such as RocksDB, DNS, zlib and crypto: libuv's default. */
const OTHER_THREADS = 4;
/** The limit of libuv. */
const THREADS_MAX = 1024;

/** The directory trees of a process that each have a queue. */
interface QueueCounts {
  readonly logDirectories: number;
  readonly metadataLogs: number;
}

/**
 * Makes libuv's thread pool so large that stalled disks cannot occupy the threads of the others, unless `UV_THREADPOOL_SIZE`
 * is set. libuv reads the variable when the pool is first used, so the call must precede all asynchronous file, DNS, zlib
 * and crypto operations.
 */
export function sizeThreadPool({ logDirectories, metadataLogs }: QueueCounts): void {
  const threads = THREADS_PER_QUEUE * (logDirectories + metadataLogs) + OTHER_THREADS;
  process.env['UV_THREADPOOL_SIZE'] ??= `${Math.min(threads, THREADS_MAX)}`;
}
