import { alterAclsRpc } from '@milena/cluster-protocol';
import { alterAcls, type AlterAclsRequest, type AlterAclsResponse } from '@milena/controller';
import type { ControllerApi } from './controller-api';

/** The controller's handler of AlterAcls requests, which carry Kafka's CreateAcls and DeleteAcls. */
export const alterAclsApi: ControllerApi<AlterAclsRequest, AlterAclsResponse> = {
  rpc: alterAclsRpc,
  handle: (controller, request, origin) =>
    controller.submit((image) => alterAcls(image, request), {
      operation: 'alter ACLs',
      timeoutMs: request.timeoutMs,
      ...origin,
    }),
};
