import { exponentialBackoffMs, failure, type Result } from '@milena/model';
import { pause, type ObjectPage, type ObjectStore } from '@milena/platform';
import type { RemoteError, RemoteResult } from '@milena/remote-log';
import type { BackupContext } from './backup-context';

const ATTEMPTS_MAX = 5;
const BACKOFF = { initialMs: 250, maxMs: 4_000 };

/** What a call to the store needs for its retries. */
export interface StoreCaller {
  readonly platform: Pick<BackupContext['platform'], 'timers'>;
  readonly signal: AbortSignal;
}

/** Makes a call to the store, and repeats it a few times while the store is unavailable or throttles. */
export async function withRetries<T>(
  { platform, signal }: StoreCaller,
  call: () => Promise<RemoteResult<T>>,
): Promise<RemoteResult<T>> {
  for (let attempt = 1; ; attempt += 1) {
    const result = await call();
    if (result.ok || attempt === ATTEMPTS_MAX || !['unavailable', 'throttled'].includes(result.error.kind))
      return result;
    await pause(platform.timers, exponentialBackoffMs(BACKOFF, attempt - 1), signal);
  }
}

/** Lists all objects below a prefix. Returns their sizes by key, in ascending order of keys. */
export async function listObjects(
  caller: StoreCaller,
  store: ObjectStore,
  prefix: string,
): Promise<RemoteResult<ReadonlyMap<string, number>>> {
  const sizes = new Map<string, number>();
  for (let after: string | undefined; ;) {
    const page: RemoteResult<ObjectPage> = await withRetries(caller, () => store.list(prefix, after, caller.signal));
    if (!page.ok) return page;
    for (const { key, sizeBytes } of page.value.objects) sizes.set(key, sizeBytes);
    after = page.value.objects.at(-1)?.key;
    if (!page.value.hasMore || after === undefined) return { ok: true, value: sizes };
  }
}

/** Converts an error of the store to a Kafka error. */
export function storeFailure({ message }: RemoteError): Result<never> {
  return failure('KAFKA_STORAGE_ERROR', message);
}
