import type { ClusterBackup } from '@milena/cluster-backup';
import { brokerBackupRpcs } from '@milena/cluster-protocol';
import { failure, success, type Result } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import type { RemoteLogManager } from '@milena/remote-log-manager';
import { serveService } from './serve-service';

/** Registers `BrokerBackupService`. `backup` and `remoteLogs` are undefined on a broker without tiered storage. */
export function serveBrokerBackup(
  host: ServiceHost,
  backup: ClusterBackup | undefined,
  remoteLogs: RemoteLogManager | undefined,
): void {
  const ifTiered =
    <Request, Response>(handle: (backup: ClusterBackup, request: Request, remoteLogs: RemoteLogManager) => Response) =>
    (request: Request): Response | Result<never> =>
      backup === undefined || remoteLogs === undefined
        ? failure('INVALID_CONFIG', 'the broker runs without remote.log.storage.system.enable=true')
        : handle(backup, request, remoteLogs);
  serveService(host, brokerBackupRpcs, {
    getBackupStatus: ifTiered(({ status }) => success({ status })),
    backUp: ifTiered(async (tiered) => success(await tiered.backUp())),
    createRecoveryPoint: ifTiered(({ points }, { waitMs }) => points.create(waitMs)),
    getRecoveryPoints: ifTiered((tiered) => tiered.describePoints()),
    purgeDeletedTopic: ifTiered((tiered, { topic }) => tiered.purgeDeletedTopic(topic)),
    uploadRecords: ifTiered(({ uploads }, request) => uploads.advance(request)),
    startRestore: ifTiered(({ restores }, request) => restores.start(request)),
    readRestoreReport: ifTiered(({ restores }, request) => restores.read(request)),
    takeOverStore: ifTiered((tiered, request) => tiered.takeOverStore(request)),
    resumeRetention: ifTiered(async (_backup, { validateOnly }, logs) => {
      const expired = await logs.resumeRetention(validateOnly);
      return expired.ok
        ? success({ topics: Array.from(expired.value, ([name, offsetCount]) => ({ name, offsetCount })) })
        : expired;
    }),
    rebuildManifest: ifTiered(async (_backup, request, logs) => {
      const rebuilt = await logs.rebuildManifest(request);
      if (!rebuilt.ok) return rebuilt;
      const { startOffset = 0, endOffset = 0, segmentCount = 0 } = rebuilt.value.state ?? {};
      return success({ needed: rebuilt.value.isNeeded, startOffset, endOffset, segmentCount });
    }),
    restoreOffsets: ifTiered((tiered, request) => tiered.restoreOffsets(request)),
    restoreSchemas: ifTiered((tiered, request) => tiered.restoreSchemas(request)),
    restoreRecords: ifTiered((tiered, request) => tiered.restoreRecords(request)),
  });
}
