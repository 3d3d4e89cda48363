import { aclChangeBody, configChangeBody, type AclResource, type TransactionStep } from '@milena/zookeeper';
import { NOTIFICATION_PATHS } from '../kafka-paths';
import { sequentialCreation, type WriteContext } from './write-group';

/** Returns the operation that notifies Kafka's listeners of a change of the config znode at `path`. */
export function configNotification(path: string, context: WriteContext): TransactionStep {
  const data = configChangeBody(path.slice('/config/'.length));
  return sequentialCreation(`${NOTIFICATION_PATHS.CONFIG}/config_change_`, data, context);
}

/** Returns the operation that notifies Kafka's listeners of a change of the ACLs of a resource. */
export function aclNotification(resource: AclResource, context: WriteContext): TransactionStep {
  const path = `${NOTIFICATION_PATHS[resource.patternType]}/acl_changes_`;
  return sequentialCreation(path, aclChangeBody(resource), context);
}
