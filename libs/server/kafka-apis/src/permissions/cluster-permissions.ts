import * as api from '@milena/kafka-protocol';
import type { Operation } from '@milena/security';
import { CONFIG_RESOURCE_NUMBERS } from '../configs/config-resource-number';
import { cluster, to, type AnyPermission, type Check } from './permission';

const configured =
  (operation: Operation): Check<{ readonly resourceType: number; readonly resourceName: string }> =>
  ({ resourceType, resourceName }, { access }) => {
    const type = (['TOPIC', 'GROUP'] as const).find((each) => CONFIG_RESOURCE_NUMBERS[each] === resourceType);
    return type === undefined ? access.denial(operation, 'CLUSTER') : access.denial(operation, type, resourceName);
  };

const unrestricted = (...apis: api.Api[]) => apis.map(to);
const clusterReads = (operation: Operation, ...apis: api.Api[]) =>
  apis.map((each) => to(each).needs(cluster(operation)));
const clusterChanges = (operation: Operation, ...apis: api.Api[]) =>
  clusterReads(operation, ...apis).map((each) => each.changes());

/** The ACL rules of the cluster, config and security APIs. */
export const CLUSTER_PERMISSIONS: readonly AnyPermission[] = [
  ...unrestricted(api.apiVersions, api.saslHandshake, api.saslAuthenticate),
  // Kafka requires ALTER from a client that lists the controllers, and nothing from one that lists the brokers.
  to(api.describeCluster).needs((_, { access, endpointType }) =>
    endpointType === 'controller' ? access.denial('ALTER', 'CLUSTER') : undefined,
  ),
  ...unrestricted(api.getTelemetrySubscriptions, api.pushTelemetry),
  // No ACL check: the delegation token handlers reject every request.
  ...unrestricted(api.createDelegationToken, api.renewDelegationToken, api.expireDelegationToken),
  ...unrestricted(api.describeDelegationToken),
  ...clusterReads('DESCRIBE', api.describeLogDirs, api.describeQuorum, api.listPartitionReassignments),
  ...clusterReads('DESCRIBE', api.describeAcls, api.describeUserScramCredentials),
  ...clusterReads('DESCRIBE_CONFIGS', api.describeClientQuotas, api.listConfigResources),
  ...clusterReads('CLUSTER_ACTION', api.readShareGroupState, api.readShareGroupStateSummary),
  ...clusterChanges(
    'CLUSTER_ACTION',
    api.initializeShareGroupState,
    api.writeShareGroupState,
    api.deleteShareGroupState,
  ),
  ...clusterChanges(
    'ALTER',
    api.alterPartitionReassignments,
    api.electLeaders,
    api.alterReplicaLogDirs,
    api.updateFeatures,
  ),
  ...clusterChanges('ALTER', api.unregisterBroker, api.unregisterController, api.addRaftVoter, api.removeRaftVoter),
  ...clusterChanges('ALTER', api.createAcls, api.deleteAcls, api.alterUserScramCredentials),
  ...clusterChanges('ALTER_CONFIGS', api.alterClientQuotas),
  to(api.describeConfigs).each('resources', configured('DESCRIBE_CONFIGS')),
  to(api.alterConfigs).changes().each('resources', configured('ALTER_CONFIGS')),
  to(api.incrementalAlterConfigs).changes().each('resources', configured('ALTER_CONFIGS')),
];
