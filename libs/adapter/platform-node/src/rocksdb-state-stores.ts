import { access, mkdir, rm } from 'node:fs/promises';
import { StateStoreError, type Logger, type StateStore, type StateStores } from '@milena/platform';
import { RocksDbStore } from './rocksdb-store';
import type RocksDB from 'rocksdb-native';

/** Matches RocksDB's error messages for a lock held by this process and by another process. */
const LOCK_HELD = /lock hold by current process|While lock file/;

/**
 * Small buffers: a store is read at startup and rarely afterwards, so the memory is better left to the page cache and
 * the logs.
 */
const OPTIONS: RocksDB.Options = { writeBufferSize: 8 * 2 ** 20, maxBackgroundJobs: 2, maxOpenFiles: 256 };

/** Loads RocksDB on first use, because most services never need it and all should start quickly. */
async function loadEngine(dir: string): Promise<typeof RocksDB> {
  try {
    return (await import('rocksdb-native')).default;
  } catch (cause) {
    throw new StateStoreError('IO', dir, 'load rocksdb-native, which needs glibc 2.34 and libatomic1, for', {
      cause,
    });
  }
}

async function openDatabase(Engine: typeof RocksDB, dir: string): Promise<RocksDB> {
  await mkdir(dir, { recursive: true });
  const database = new Engine(dir, OPTIONS);
  await database.ready();
  return database;
}

function failure(error: unknown, dir: string): StateStoreError {
  return new StateStoreError(LOCK_HELD.test(String(error)) ? 'LOCKED' : 'IO', dir, 'open', { cause: error });
}

async function openOrRecreate(dir: string, logger: Logger): Promise<RocksDB> {
  const engine = await loadEngine(dir);
  try {
    return await openDatabase(engine, dir);
  } catch (error) {
    const reason = failure(error, dir);
    if (reason.code === 'LOCKED') throw reason;
    logger.warn('failed to open state store; deleting and re-creating it', { directory: dir, error });
  }
  try {
    await rm(dir, { recursive: true, force: true });
    return await openDatabase(engine, dir);
  } catch (error) {
    throw failure(error, dir);
  }
}

/**
 * Creates state stores backed by RocksDB, one directory each. The native library is loaded when the first store is
 * opened.
 */
export function createRocksDbStateStores({ logger }: { readonly logger: Logger }): StateStores {
  return {
    has: (dir) =>
      access(dir).then(
        () => true,
        () => false,
      ),
    async open(dir: string): Promise<StateStore> {
      return new RocksDbStore(await openOrRecreate(dir, logger), dir);
    },
  };
}
