import { failure, success, type Result } from '@milena/model';
import { isObjectLost } from '@milena/remote-log';
import { readBackupObject } from '../format/backup-object';
import { storeFailure } from '../store-failure';
import type { RestorePass } from './restore-pass';

/** Reads the first of `keys` that is intact into a new `create()`. Returns undefined if none is. */
export async function readNewest<Content extends { add(entry: Buffer): void }>(
  pass: RestorePass,
  keys: readonly string[],
  create: (key: string) => Content,
): Promise<Result<{ readonly content: Content; readonly key: string } | undefined>> {
  for (const key of keys) {
    const content = create(key);
    const read = await readBackupObject(pass, { store: pass.source, key }, (entry) => content.add(entry));
    if (read.ok) return success({ content, key });
    if (read.error.isUnsupported === true) return failure('INVALID_CONFIG', read.error.message);
    if (!isObjectLost(read.error)) return storeFailure(read.error);
    pass.report.warn(`${read.error.message} An older upload is used if there is one.`, { dataLoss: true });
  }
  return success(undefined);
}
