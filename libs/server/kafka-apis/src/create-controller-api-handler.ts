import type { NodeContext } from './broker-context';
import { ClientThrottle } from './client-quotas/client-throttle';
import type { RequestHandler } from './request-handler';
import type { NodeApiHandler } from './api-handler';
import type { ApiPorts } from './api-ports';
import { alterClientQuotasApi } from './clients/alter-client-quotas';
import { addRaftVoterApi } from './cluster/add-raft-voter';
import { controllerApiVersionsApi } from './cluster/api-versions';
import { describeControllersApi } from './cluster/describe-cluster';
import { describeQuorumApi } from './cluster/describe-quorum';
import { removeRaftVoterApi } from './cluster/remove-raft-voter';
import { unregisterBrokerApi } from './cluster/unregister-broker';
import { unregisterControllerApi } from './cluster/unregister-controller';
import { updateFeaturesApi } from './cluster/update-features';
import { alterConfigsApi } from './configs/alter-configs';
import { describeConfigsApi } from './configs/describe-configs';
import { incrementalAlterConfigsApi } from './configs/incremental-alter-configs';
import { createApiDispatcher } from './create-api-dispatcher';
import { createAclsApi, deleteAclsApi, describeAclsApi } from './security/acls';
import { alterUserScramCredentialsApi } from './security/alter-user-scram-credentials';
import { describeUserScramCredentialsApi } from './security/describe-user-scram-credentials';
import { alterPartitionReassignmentsApi } from './topics/alter-partition-reassignments';
import { electLeadersApi } from './topics/elect-leaders';
import { listPartitionReassignmentsApi } from './topics/list-partition-reassignments';

/** What a controller provides to the Kafka APIs on its listener. */
export interface ControllerContext extends NodeContext {
  /** Id of the Raft leader of the metadata log; undefined while the leader is unknown. */
  leaderId(): number | undefined;
}

/**
 * Serves the admin APIs that Kafka's tools use with `--bootstrap-controller` (KIP-919), with the same handlers and ACL
 * checks as a broker. ApiVersions lists no other API, so clients fail immediately with UNSUPPORTED_VERSION.
 */
export function createControllerApiHandler(controller: ControllerContext, ports: ApiPorts): RequestHandler {
  const handlers: readonly NodeApiHandler[] = [
    controllerApiVersionsApi,
    describeControllersApi(() => controller.leaderId()),
    describeQuorumApi,
    addRaftVoterApi,
    removeRaftVoterApi,
    updateFeaturesApi,
    unregisterBrokerApi,
    unregisterControllerApi,
    describeConfigsApi,
    alterConfigsApi,
    incrementalAlterConfigsApi,
    describeAclsApi,
    createAclsApi,
    deleteAclsApi,
    describeUserScramCredentialsApi,
    alterUserScramCredentialsApi,
    alterClientQuotasApi,
    alterPartitionReassignmentsApi,
    listPartitionReassignmentsApi,
    electLeadersApi,
  ];
  const throttle = new ClientThrottle(controller);
  return createApiDispatcher(handlers, { broker: controller, endpointType: 'controller', ports, throttle });
}
