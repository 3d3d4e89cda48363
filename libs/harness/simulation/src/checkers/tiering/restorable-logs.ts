import { findRemoteLog } from '@milena/cluster-backup';
import type { RemoteLogState } from '@milena/model';
import { createMemoryObjectService } from '@milena/platform/testing';
import { partitionPrefix } from '@milena/remote-log';
import type { World } from '../../world';
import { batchesOfSegment, type TieredPartition } from './committed-remote-log';
import { TIERING } from './partition-history';
import { BrokenRemoteLog, STORE_URL, StoredObjects } from './stored-objects';
import { contains } from '../batch-chain';

/**
 * Checks TS9: if the cluster were lost now, a restore would find at least the committed remote log of the partition, and
 * only batches that were committed. `known` is the state in the last metadata backup.
 */
export async function checkRestorable(
  world: World,
  objects: StoredObjects,
  { topicId, partition, remote: { history } }: TieredPartition,
  known: RemoteLogState | undefined,
): Promise<void> {
  const { timers } = world.time;
  const { remoteStart, remoteLast } = history;
  const frozen = createMemoryObjectService(timers);
  const where = { topicId, partition };
  objects.copyTo(frozen, partitionPrefix(where));
  const found = await findRemoteLog(
    { store: frozen.open(STORE_URL), partition: where, known },
    new AbortController().signal,
  );
  if (!found.ok) return history.report(TIERING.restore, found.error.message);
  const { state, losses } = found.value;
  const report = (text: string): void => history.report(TIERING.restore, `the manifest '${state.manifest}' ${text}`);
  try {
    const stored = new StoredObjects(frozen);
    const isListed = state.manifest !== '' && !found.value.needsManifest;
    const segments = isListed
      ? stored.readLog(where, state).segments
      : found.value.segments.map((segment) => stored.readSegment(where, segment));
    const batches = segments.flatMap((segment) => batchesOfSegment(history, segment) ?? [undefined]);
    if (batches.some((batch) => batch?.isCommitted !== true)) return report('has a batch that was not committed');
    if (remoteLast === undefined) return;
    // A manifest that was not committed yet may start later, if retention allows that.
    const retained = history.retention.firstRetained(remoteLast, remoteStart, state.startOffset);
    const isReplaced = state.startOffset >= remoteLast.header.nextOffset;
    if (retained !== undefined || !(isReplaced || contains(batches.at(-1), remoteLast))) {
      report(`has the offsets ${state.startOffset} to ${state.endOffset}, and lacks a part of the remote log`);
    }
  } catch (error) {
    if (!(error instanceof BrokenRemoteLog)) throw error;
    // If the remote log is empty, only garbage is left. The restore must then say that it is incomplete.
    if (remoteLast !== undefined || losses.length === 0) report(`is incomplete. ${error.message}`);
  }
}
