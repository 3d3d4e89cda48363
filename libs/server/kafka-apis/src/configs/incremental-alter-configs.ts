import { incrementalAlterConfigsRpc } from '@milena/cluster-protocol';
import type { ConfigChange, ConfigChanges, ConfigOperation } from '@milena/controller';
import { incrementalAlterConfigs, type RequestOf } from '@milena/kafka-protocol';
import { errorCode, success } from '@milena/model';
import type { NodeApiHandler } from '../api-handler';
import { checkCordonedDirs } from './check-cordoned-dirs';
import { alterLoggers } from './broker-loggers';
import { forwardConfigChanges } from './forward-config-changes';

type RequestedChange = RequestOf<typeof incrementalAlterConfigs>['resources'][number]['configs'][number];

/** Config operations, indexed by Kafka's id (AlterConfigOp). */
const OPERATIONS: readonly ConfigOperation[] = ['SET', 'DELETE', 'APPEND', 'SUBTRACT'];

/**
 * IncrementalAlterConfigs: changes individual keys. Forwarded to the active controller, except for log levels. As in
 * Kafka, an unknown operation fails the entire request, because the intent of the other changes is then unclear.
 */
export const incrementalAlterConfigsApi: NodeApiHandler<typeof incrementalAlterConfigs> = {
  api: incrementalAlterConfigs,
  async handle({ resources, validateOnly }, context) {
    const unknown = resources.flatMap(({ configs }) => configs).find((change) => operationOf(change) === undefined);
    const requested = resources.map(({ resourceType, resourceName, configs }) => ({
      resourceType,
      resourceName,
      change: (resource: ConfigChanges['resource']) => {
        const changes = configs.flatMap(configChange);
        const adding = changes.filter(({ operation }) => operation === 'SET' || operation === 'APPEND');
        return checkCordonedDirs(context, resource, adding) ?? success({ resource, changes });
      },
      alterLoggers: () => alterLoggers(resourceName, { changes: configs.flatMap(configChange), validateOnly }, context),
    }));
    const responses =
      unknown === undefined
        ? await forwardConfigChanges(context, incrementalAlterConfigsRpc, requested, validateOnly)
        : resources.map(({ resourceType, resourceName }) => ({
            resourceType,
            resourceName,
            errorCode: errorCode('UNKNOWN_SERVER_ERROR'),
            errorMessage: `unknown config operation ${unknown.configOperation} for ${unknown.name}`,
          }));
    return { throttleTimeMs: 0, responses };
  },
};

function configChange(change: RequestedChange): readonly ConfigChange[] {
  const operation = operationOf(change);
  return operation === undefined ? [] : [{ name: change.name, operation, value: change.value ?? undefined }];
}

function operationOf({ configOperation }: RequestedChange): ConfigOperation | undefined {
  return OPERATIONS[configOperation];
}
