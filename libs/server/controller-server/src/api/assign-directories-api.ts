import { assignDirectoriesRpc } from '@milena/cluster-protocol';
import { assignDirectories, type AssignDirectoriesRequest } from '@milena/controller';
import type { Result } from '@milena/model';
import type { ControllerApi } from './controller-api';

/** The controller's handler of AssignReplicasToDirs requests. */
export const assignDirectoriesApi: ControllerApi<AssignDirectoriesRequest, Result<null>> = {
  rpc: assignDirectoriesRpc,
  handle: (controller, request, { trace }) =>
    controller.submit((image) => assignDirectories(image, request, { defaults: controller.defaults }), {
      operation: 'assign directories',
      ...(trace === undefined ? {} : { trace }),
    }),
};
