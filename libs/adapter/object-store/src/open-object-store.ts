import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isObjectKey, type ObjectStore } from '@milena/platform';
import { DirectoryBackend } from './directory/directory-backend';
import { GuardedStore } from './guarded-store';
import { S3Backend } from './s3/s3-backend';
import type { S3Settings } from './s3/s3-connection';
import { parseS3Url } from './s3/s3-location';

interface ObjectStoreOptions {
  /** `s3://BUCKET`, `s3://BUCKET/PREFIX` or `file:///DIRECTORY`. */
  readonly url: string;
  /** A call fails as `unavailable` if it makes no progress for this long. */
  readonly timeoutMs: number;
  readonly s3: S3Settings;
}

/**
 * Returns the store at a URL, without accessing it. URLs that differ only in spelling give the same `ObjectStore.url`.
 * Throws an error that explains the problem if the URL is invalid.
 */
export function openObjectStore({ url, timeoutMs, s3 }: ObjectStoreOptions): ObjectStore {
  if (url.startsWith('file:///')) {
    const root = resolve(fileURLToPath(url));
    if (root === '/') throw new Error('the directory must not be the root of the file system');
    return new GuardedStore(pathToFileURL(root).href, new DirectoryBackend(root), timeoutMs);
  }
  if (!url.startsWith('s3://')) throw new Error('the URL must begin with s3:// or file:///');
  const path = url.slice('s3://'.length).replace(/\/+$/, '');
  if (!isObjectKey(path)) {
    throw new Error(
      'the bucket and the prefix may contain only letters, digits, "-", "_", "." and "/", and no name may be empty or begin with "."',
    );
  }
  if (s3.endpoint !== undefined && !URL.canParse(s3.endpoint)) throw new Error('the S3 endpoint is not a valid URL');
  return new GuardedStore(`s3://${path}`, new S3Backend(parseS3Url(`s3://${path}`), s3), timeoutMs);
}
