import { alterConfigsRpc } from '@milena/cluster-protocol';
import type { ConfigReplacement } from '@milena/controller';
import { alterConfigs } from '@milena/kafka-protocol';
import { success } from '@milena/model';
import type { NodeApiHandler } from '../api-handler';
import { checkCordonedDirs } from './check-cordoned-dirs';
import { forwardConfigChanges } from './forward-config-changes';

/** AlterConfigs: replaces all dynamic configs of each resource. Forwarded to the active controller. */
export const alterConfigsApi: NodeApiHandler<typeof alterConfigs> = {
  api: alterConfigs,
  async handle({ resources, validateOnly }, context) {
    const requested = resources.map(({ resourceType, resourceName, configs }) => {
      const entries = configs.map(({ name, value }) => ({ name, value: value ?? undefined }));
      return {
        resourceType,
        resourceName,
        alterLoggers: undefined,
        change: (resource: ConfigReplacement['resource']) =>
          checkCordonedDirs(context, resource, entries) ?? success({ resource, entries }),
      };
    });
    const responses = await forwardConfigChanges(context, alterConfigsRpc, requested, validateOnly);
    return { throttleTimeMs: 0, responses };
  },
};
