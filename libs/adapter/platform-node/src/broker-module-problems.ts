import { createRequire } from 'node:module';

/** The native packages that a broker otherwise loads on first use, and what each is for. */
const BROKER_MODULES = {
  snappy: 'snappy compression',
  'lz4-napi': 'lz4 compression',
  'rocksdb-native':
    'RocksDB, which needs libatomic.so.1 (package libatomic1 or libatomic), glibc 2.34 and the libstdc++ of GCC 12',
} as const;

/**
 * Loads the native modules of a broker, so that a broken installation fails at startup and not at the first compressed
 * batch or consumer group. Returns one line for each module that cannot be loaded.
 */
export function brokerModuleProblems(load: (name: string) => unknown = createRequire(__filename)): readonly string[] {
  return Object.entries(BROKER_MODULES).flatMap(([name, purpose]) => {
    try {
      load(name);
      return [];
    } catch (error) {
      return [`failed to load module ${name} for ${purpose}: ${rootCause(error)}`];
    }
  });
}

/** The loaders of native packages wrap the error of the dynamic linker, which names the missing library. */
function rootCause(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message.replace(/\n.*/s, '') : rootCause(error.cause);
}
