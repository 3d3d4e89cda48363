import {
  claimStorageIdRpc,
  commitRemoteLogsRpc,
  removeRemoteTombstoneRpc,
  updateRemoteStorageRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import {
  claimStorageId,
  commitRemoteLogs,
  removeRemoteTombstone,
  updateRemoteStorage,
  type Decision,
} from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import type { ServiceHost } from '@milena/platform';
import type { QuorumController } from '../quorum-controller';
import { serveApi } from './controller-api';

/** Registers the controller's handlers of RemoteLogService. */
export function serveRemoteLogApis(host: ServiceHost, controller: QuorumController): void {
  const serve = <Request, Response>(
    rpc: Rpc<Request, Response>,
    operation: string,
    decide: (image: MetadataImage, request: Request) => Decision<Response>,
  ): void =>
    serveApi(host, controller, {
      rpc,
      handle: (_controller, request, { trace }) =>
        controller.submit((image) => decide(image, request), { operation, ...(trace === undefined ? {} : { trace }) }),
    });
  serve(commitRemoteLogsRpc, 'commit remote logs', commitRemoteLogs);
  serve(claimStorageIdRpc, 'claim storage id', claimStorageId);
  serve(updateRemoteStorageRpc, 'update remote storage', updateRemoteStorage);
  serve(removeRemoteTombstoneRpc, 'remove remote tombstone', removeRemoteTombstone);
}
