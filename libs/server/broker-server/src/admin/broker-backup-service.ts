import type { ClusterBackup } from '@milena/cluster-backup';
import { brokerBackupRpcs } from '@milena/cluster-protocol';
import { failure, success, type Result } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import { serveService } from './serve-service';

/** Registers `BrokerBackupService`. `backup` is undefined on a broker without tiered storage. */
export function serveBrokerBackup(host: ServiceHost, backup: ClusterBackup | undefined): void {
  const ifTiered =
    <Request, Response>(handle: (backup: ClusterBackup, request: Request) => Response) =>
    (request: Request): Response | Result<never> =>
      backup === undefined
        ? failure('INVALID_CONFIG', 'the broker runs without remote.log.storage.system.enable=true')
        : handle(backup, request);
  serveService(host, brokerBackupRpcs, {
    getBackupStatus: ifTiered(({ status }) => success({ status })),
    backUp: ifTiered(async (tiered) => success({ status: await tiered.backUp() })),
    startRestore: ifTiered(({ restores }, request) => restores.start(request)),
    readRestoreReport: ifTiered(({ restores }, request) => restores.read(request)),
    restoreOffsets: ifTiered((tiered, request) => tiered.restoreOffsets(request)),
    restoreSchemas: ifTiered((tiered, request) => tiered.restoreSchemas(request)),
  });
}
