import { configResourceKey, quotaEntityKey, type ConfigResource, type MetadataImage } from '@milena/metadata';
import type { ServiceHost } from '@milena/platform';
import { alterAclsApi } from '../api/alter-acls-api';
import { alterClientQuotasApi } from '../api/alter-client-quotas-api';
import { alterConfigsApi } from '../api/alter-configs-api';
import { alterPartitionReassignmentsApi } from '../api/alter-partition-reassignments-api';
import { alterUserScramCredentialsApi } from '../api/alter-user-scram-credentials-api';
import { serveApi, type ControllerApi } from '../api/controller-api';
import { createPartitionsApi } from '../api/create-partitions-api';
import { createTopicsApi } from '../api/create-topics-api';
import { deleteTopicsApi } from '../api/delete-topics-api';
import { electLeadersApi } from '../api/elect-leaders-api';
import { incrementalAlterConfigsApi } from '../api/incremental-alter-configs-api';
import { unregisterBrokerApi } from '../api/unregister-broker-api';
import { unregisterControllerApi } from '../api/unregister-controller-api';
import { updateFeaturesApi } from '../api/update-features-api';
import { cancelBalanceApi, setBrokerModeApi, startBalanceApi } from '../balancing/balancing-apis';
import {
  changeMirrorStateApi,
  createMirrorLinkApi,
  deleteMirrorLinkApi,
  linkKey,
  updateMirrorLinkApi,
} from '../mirror/mirror-admin-apis';
import type { QuorumController } from '../quorum-controller';
import { adminApi, type Conflicts } from './admin-api';
import { nodeKey, topicKey } from './request-fence';

/** Registers the handlers of the requests that change the cluster for an administrator, each with its conflicts. */
export function serveAdminApis(host: ServiceHost, controller: QuorumController): void {
  const serve = <Request extends object, Response>(
    api: ControllerApi<Request, Response>,
    conflictsOf: (request: Request, image: MetadataImage) => Conflicts,
  ): void => serveApi(host, controller, adminApi(api, conflictsOf));
  // Creations undo only deletions, and many brokers may create the same topic at once.
  serve(createTopicsApi, ({ topics }) => ({ yieldsOn: topics.map(topicKey), changes: [] }));
  serve(createPartitionsApi, ({ topics }) => ({ yieldsOn: topics.map(topicKey), changes: [] }));
  serve(deleteTopicsApi, ({ topics }, image) =>
    exclusive(
      topics.map(({ name, topicId }) => topicKey({ name: name ?? (topicId && image.topicById(topicId)?.name) ?? '' })),
    ),
  );
  serve(alterPartitionReassignmentsApi, ({ topics }) => exclusive(topics.map(topicKey)));
  // An election only fills a vacancy or follows the current assignment.
  serve(electLeadersApi, () => exclusive([]));
  serve(alterConfigsApi, ({ resources }) => exclusive(resources.map(configKey)));
  serve(incrementalAlterConfigsApi, ({ resources }) => exclusive(resources.map(configKey)));
  serve(startBalanceApi, () => exclusive(['balance']));
  serve(cancelBalanceApi, () => exclusive(['balance']));
  serve(setBrokerModeApi, ({ brokerIds }) => exclusive(brokerIds.map(nodeKey)));
  serve(unregisterBrokerApi, ({ brokerId }) => exclusive([nodeKey(brokerId)]));
  serve(unregisterControllerApi, ({ controllerId }) => exclusive([nodeKey(controllerId)]));
  serve(updateFeaturesApi, ({ updates }) => exclusive(updates.map(({ name }) => `feature:${name}`)));
  serve(alterClientQuotasApi, ({ entries }) =>
    exclusive(entries.map(({ entity }) => `quota:${quotaEntityKey(entity)}`)),
  );
  serve(alterUserScramCredentialsApi, ({ deletions, upsertions }) =>
    exclusive([...deletions, ...upsertions].map(({ user }) => `user:${user}`)),
  );
  serve(createMirrorLinkApi, (request, image) => exclusive([linkKey(request, image)]));
  serve(updateMirrorLinkApi, (request, image) => exclusive([linkKey(request, image)]));
  serve(deleteMirrorLinkApi, (request, image) => exclusive([linkKey(request, image)]));
  serve(changeMirrorStateApi, (request, image) => exclusive([linkKey(request, image)]));
  // A filter can match any ACL, but creations commute with each other, and so do deletions.
  serve(alterAclsApi, ({ creations, deletions }) => {
    const ifCreating = (key: string) => (creations.length > 0 ? [key] : []);
    const ifDeleting = (key: string) => (deletions.length > 0 ? [key] : []);
    return {
      yieldsOn: [...ifCreating('ACL deletions'), ...ifDeleting('ACL creations')],
      changes: [...ifCreating('ACL creations'), ...ifDeleting('ACL deletions')],
    };
  });
}

function exclusive(resources: readonly string[]): Conflicts {
  return { yieldsOn: resources, changes: resources };
}

function configKey({ resource }: { readonly resource: ConfigResource }): string {
  return configResourceKey(resource);
}
