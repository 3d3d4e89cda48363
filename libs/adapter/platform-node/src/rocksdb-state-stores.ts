import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { StateStoreError, type Logger, type StateStore, type StateStores } from '@milena/platform';
import type RocksDB from 'rocksdb-native';
import { createRocksDbStore } from './rocksdb-store';

/** Matches RocksDB's error messages for a lock held by this process and by another process. */
const LOCK_HELD = /lock hold by current process|While lock file/;

/**
 * Small buffers: a store is read at startup and rarely afterwards, so the memory is better left to the page cache and
 * the logs.
 */
const OPTIONS: RocksDB.Options = { writeBufferSize: 8 * 2 ** 20, maxBackgroundJobs: 2, maxOpenFiles: 256 };

/** Loads RocksDB on first use, because most services never need it and all should start quickly. */
async function loadEngine(folder: string): Promise<typeof RocksDB> {
  try {
    return (await import('rocksdb-native')).default;
  } catch (cause) {
    throw new StateStoreError('IO', folder, 'load rocksdb-native, which needs glibc 2.34 and libatomic1, for', {
      cause,
    });
  }
}

async function openDatabase(Engine: typeof RocksDB, folder: string): Promise<RocksDB> {
  await mkdir(folder, { recursive: true });
  const database = new Engine(folder, OPTIONS);
  await database.ready();
  return database;
}

function failure(error: unknown, folder: string): StateStoreError {
  return new StateStoreError(LOCK_HELD.test(String(error)) ? 'LOCKED' : 'IO', folder, 'open', { cause: error });
}

async function openOrRecreate(folder: string, logger: Logger): Promise<RocksDB> {
  const engine = await loadEngine(folder);
  try {
    return await openDatabase(engine, folder);
  } catch (error) {
    const reason = failure(error, folder);
    if (reason.code === 'LOCKED') throw reason;
    logger.warn('failed to open state store; deleting and re-creating it', { folder, error });
  }
  try {
    await rm(folder, { recursive: true, force: true });
    return await openDatabase(engine, folder);
  } catch (error) {
    throw failure(error, folder);
  }
}

/**
 * Creates state stores backed by RocksDB, one directory each. The native library is loaded when the first store is
 * opened.
 */
export function createRocksDbStateStores({ logger }: { readonly logger: Logger }): StateStores {
  return {
    has: existsSync,
    async open(folder: string): Promise<StateStore> {
      return createRocksDbStore(await openOrRecreate(folder, logger), folder);
    },
  };
}
