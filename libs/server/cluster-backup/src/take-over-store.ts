import type { Plain } from '@milena/cluster-protocol';
import { storeGeneration } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { TakeOverStoreResponse } from '@milena/proto/broker/broker_backup';
import type { BackupContext } from './backup-context';
import { highestGeneration, listBackups } from './format/backup-keys';
import { storeFailure } from './store-failure';

/**
 * Lets a cluster write again whose store has diverged from it (decision 91). It deletes nothing, and pauses retention.
 * Fails with POLICY_VIOLATION in any other state of the store, and while another copy of the cluster is running.
 */
export async function takeOverStore(
  context: BackupContext,
  validateOnly: boolean,
): Promise<Result<Plain<TakeOverStoreResponse>>> {
  const { ownership, store, signal, image, platform } = context;
  const mayWrite = await ownership.checkAfterWait();
  const reason = ownership.lastError?.message ?? '';
  if (ownership.state !== 'diverged') {
    const message = mayWrite ? `This cluster already owns ${store.url}.` : `A take-over cannot fix this: ${reason}`;
    return failure('POLICY_VIOLATION', message);
  }
  const stopped = await ownership.checkOwnerStopped();
  if (!stopped.ok) return stopped;
  // The former owner's backups must rank below this cluster's.
  const backups = await listBackups(store, signal);
  if (!backups.ok) return storeFailure(backups.error);
  const response = { url: store.url, retainedTopics: [...image().remoteTombstones.values()].sort() };
  if (validateOnly) return success(response);
  const generation = Math.max(storeGeneration(image()), highestGeneration(backups.value)) + 1;
  const taken = await ownership.takeOverHistory(generation);
  if (!taken.ok) return taken;
  platform.logger.warn('took the object store over; retention is paused', { url: store.url, generation, reason });
  return success(response);
}
