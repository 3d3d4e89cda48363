import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Returns the directory that is the object store of a dev cluster. */
export function devRemoteDirectory(data: string): string {
  return join(data, 'remote');
}

/** The configs of `milena dev --tiered`. Their intervals are short, so that a record is tiered within seconds. */
export function tieredStorageKeys(data: string): Record<string, string> {
  return {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.url': pathToFileURL(devRemoteDirectory(data)).href,
    'remote.log.manager.task.interval.ms': '1000',
    'log.remote.upload.interval.ms': '10000',
    'log.retention.check.interval.ms': '2000',
  };
}
